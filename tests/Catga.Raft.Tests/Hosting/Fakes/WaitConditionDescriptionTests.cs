namespace Catga.Raft.Tests.Hosting.Fakes;

public sealed class WaitConditionDescriptionTests
{
    [Fact]
    public void The_description_of_a_condition_includes_the_variables_of_nested_conditions()
    {
        int count = 1;
        List<string> told = ["met"];
        Func<bool> condition = Wrap(() => count == 1 && told.Count == 1);

        count++;
        told.Add("parted");

        Assert.Equal("\n  count = 2\n  told = 2 items [met, parted]", TestKit.Waiting.CapturedVariableFormatter.By(condition));
    }

    private static Func<bool> Wrap(Func<bool> inner) => () => inner();
}
