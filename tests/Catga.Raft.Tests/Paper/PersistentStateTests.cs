namespace Catga.Raft.Tests.Paper;

/// <summary>
/// The state that a node must persist (Raft §5.2), and its identity after it loses that state. Planted bugs show why
/// this matters.
/// </summary>
public sealed class PersistentStateTests
{
    [Fact]
    public void A_vote_outlives_a_restart_5_2()
    {
        Assert.Null(ScriptedSafetyScenarios.VoteOverARestart(effect => effect));
    }

    [Fact]
    public void A_node_that_lost_its_disk_returns_as_a_new_incarnation_whose_vote_does_not_count()
    {
        Assert.Null(ScriptedSafetyScenarios.EmptyReturn(incarnation: 2));
    }
}
