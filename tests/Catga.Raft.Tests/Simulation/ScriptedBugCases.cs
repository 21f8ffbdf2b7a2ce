using Catga.Raft.Tests.Paper;

namespace Catga.Raft.Tests.Simulation;

/// <summary>
/// Bugs that random seeds rarely expose. A node doesn't vote right after startup, which hides a lost vote, and figure 8
/// of the paper needs five specific steps in a row.
/// </summary>
internal static class ScriptedBugCases
{
    public static IReadOnlyList<ScriptedBugCase> All { get; } =
    [
        new("forgets its vote over a restart",
            () => ScriptedSafetyScenarios.VoteOverARestart(WithoutVote),
            () => ScriptedSafetyScenarios.VoteOverARestart(effect => effect)),
        new("forgets its promise over a restart",
            () => ScriptedSafetyScenarios.VoteAfterARestart(WithoutPromise),
            () => ScriptedSafetyScenarios.VoteAfterARestart(effect => effect)),
        new("returns empty under its old name",
            () => ScriptedSafetyScenarios.EmptyReturn(incarnation: 1),
            () => ScriptedSafetyScenarios.EmptyReturn(incarnation: 2)),
        ScriptedBugCase.ByRules(
            "commits an old term's entry by counting", new CommitsByCounting(), ScriptedSafetyScenarios.FigureEight),
        ScriptedBugCase.ByRules(
            "changes members before its own term has committed",
            new ChangesMembersEarly(),
            ScriptedSafetyScenarios.MembersOverTwoTerms),
        ScriptedBugCase.ByRules(
            "votes within the election timeout", new VotesWhileBound(), ScriptedSafetyScenarios.VoteWithinALease),
        ScriptedBugCase.ByRules(
            "installs a snapshot that comes again",
            new InstallsOldSnapshot(),
            ScriptedSafetyScenarios.SnapshotAfterAppends),
    ];

    private static RaftEffect WithoutVote(RaftEffect effect) =>
        effect is RaftEffect.PersistVote vote ? vote with { VotedFor = null } : effect;

    private static RaftEffect WithoutPromise(RaftEffect effect) =>
        effect is RaftEffect.PersistVote vote ? vote with { LongestPromise = TimeSpan.Zero } : effect;

    private sealed class CommitsByCounting : RaftSafetyPolicy
    {
        public override bool MayCommitByCounting(Term entryTerm, Term currentTerm) => true;
    }

    private sealed class ChangesMembersEarly : RaftSafetyPolicy
    {
        public override bool MayChangeMembership(RaftLog log, Term currentTerm) => true;
    }

    private sealed class VotesWhileBound : RaftSafetyPolicy
    {
        public override bool IsBoundToLeader(NodeState node) => false;
    }

    private sealed class InstallsOldSnapshot : RaftSafetyPolicy
    {
        public override bool IsSnapshotRedundant(RaftLog log, SnapshotPoint point) => false;
    }
}
