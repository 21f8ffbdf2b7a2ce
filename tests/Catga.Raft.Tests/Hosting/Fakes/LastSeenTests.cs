namespace Catga.Raft.Tests.Hosting.Fakes;

public sealed class LastSeenTests
{
    [Fact]
    public void A_condition_is_described_by_its_variables_also_through_a_condition_that_calls_it()
    {
        int count = 1;
        List<string> told = ["met"];
        Func<bool> condition = Wrap(() => count == 1 && told.Count == 1);

        count++;
        told.Add("parted");

        Assert.Equal("\n  count = 2\n  told = 2 items [met, parted]", TestKit.Waiting.LastSeen.By(condition));
    }

    private static Func<bool> Wrap(Func<bool> inner) => () => inner();
}
