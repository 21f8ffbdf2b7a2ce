using Catga.Cluster.Forwarding;

namespace Catga.Cluster.Tests.Forwarding;

public sealed class RequestReplayWindowTests
{
    private const long Newest = 1_000_000;
    private readonly RequestSigner _proof = new("a secret of many letters");

    [Fact]
    public void A_request_number_is_accepted_once() => Assert.Equal([true, false], [IsNew(1), IsNew(1)]);

    [Fact]
    public void Requests_can_arrive_out_of_order() =>
        Assert.Equal([true, true, false, true], [IsNew(5), IsNew(3), IsNew(3), IsNew(4)]);

    [Fact]
    public void A_request_older_than_the_replay_window_is_rejected() =>
        Assert.Equal([true, false, true], [IsNew(Newest), IsNew(Newest - 65_536), IsNew(Newest - 65_535)]);

    [Fact]
    public void A_request_that_many_others_have_overtaken_is_still_accepted()
    {
        for (int counter = 2; counter < 10_000; counter++)
            Assert.True(IsNew(counter));

        Assert.Equal([true, false], [IsNew(1), IsNew(1)]);
    }

    [Fact]
    public void Each_sender_has_its_own_request_numbers() =>
        Assert.Equal([true, true, false], [IsNew(1, "one"), IsNew(1, "other"), IsNew(1, "other")]);

    private bool IsNew(long counter, string sender = "one") =>
        _proof.IsNew(new SignedRequest(_proof.Number, sender, counter, "", ""));
}
