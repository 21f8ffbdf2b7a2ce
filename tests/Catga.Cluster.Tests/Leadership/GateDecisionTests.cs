using Catga.Cluster.Leadership;

namespace Catga.Cluster.Tests.Leadership;

public sealed class GateDecisionTests
{
    [Theory]
    [InlineData("Leader", "Run", "Run")]
    [InlineData("UnconfirmedLeader", "ConfirmAndRun", "ConfirmAndRun")]
    [InlineData("Follower", "Forward", "RefuseAsFollower")]
    [InlineData("WithoutLeader", "WaitForLeader", "RefuseAsFollower")]
    [InlineData("StateLost", "RefuseForLostState", "RefuseForLostState")]
    public void New_work_depends_on_the_role_and_the_attribute(string role, string forwardToLeader, string leaderOnly)
    {
        string Decide(bool canForward) => $"{GateDecision.Decide(Admission.None, Enum.Parse<NodeRole>(role), canForward)}";

        Assert.Equal((forwardToLeader, leaderOnly), (Decide(canForward: true), Decide(canForward: false)));
    }

    [Theory]
    [InlineData("Held", "Continue")]
    [InlineData("Lost", "Cancel")]
    [InlineData("OfLeaderWork", "RunInTermOfSender")]
    public void An_admission_decides_in_every_role(string admission, string step)
    {
        IEnumerable<string> steps =
            from role in Enum.GetValues<NodeRole>()
            from canForward in (bool[])[true, false]
            select $"{GateDecision.Decide(Enum.Parse<Admission>(admission), role, canForward)}";

        Assert.Equal([step], steps.Distinct());
    }
}
