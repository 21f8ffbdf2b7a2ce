using Catga.Raft.Hosting.Storage.Files;
using Catga.Raft.Tests.Simulation.Disks;

namespace Catga.Raft.Tests.Simulation;

/// <summary>
/// The bugs that the simulation must detect. Those that it would rarely expose are in <see cref="ScriptedBugCases"/>.
/// </summary>
internal static class InjectedBugs
{
    public static IReadOnlyList<RandomizedBugCase> All { get; } =
    [
        new(new("answers before it is synced") { AnswersBeforeSync = true }, FaultProfile.Ruins, 100),
        new(new("leaves out the sync of entries") { SkipsSync = OfEntries }, FaultProfile.Storm, 100),
        new(new("leaves out the cut of a suffix") { Writes = AllButCuts }, FaultProfile.Storm, 50),
        new(new("ignores a sharing violation of a write") { IgnoresViolationOf = FileOperation.Write }, FaultProfile.Scanners, 20),
        new(new("ignores a sharing violation of a rename") { IgnoresViolationOf = FileOperation.Rename }, FaultProfile.Scanners, 20),
        new(new("ignores a sharing violation of a deletion") { IgnoresViolationOf = FileOperation.Delete }, FaultProfile.Scanners, 50),
        new(new("elects whoever has less") { Rules = new ElectsWhoeverHasLess() }, FaultProfile.Storm, 50),
        new(new("votes twice in a term") { Rules = new VotesTwice() }, FaultProfile.Fog, 200),
        new(new("counts a pre-vote as a vote") { Hears = PreVoteAsVote }, FaultProfile.Storm, 100),
        new(new("cuts what an old message does not show") { Rules = new CutsWhatItHolds() }, FaultProfile.Storm, 20),
        new(new("reads on the leader without a quorum") { Rules = new ReadsUnconfirmed() }, FaultProfile.Handovers, 50),
        new(new("reads on a follower unasked") { Rules = new ReadsOnFollower() }, FaultProfile.Storm, 20),
        new(new("judges a lease by a timer") { JudgesLeaseByTimer = true }, FaultProfile.Fractures, 50),
        new(
            new("never looks at the clock while it leads") { Rules = new TrustsOldLease() },
            FaultProfile.Fractures,
            50),
        new(
            new("keeps a promise for one election timeout only") { Rules = new KeepsPromisesBriefly() },
            FaultProfile.Fractures,
            300),
        new(new("keeps its lease over a transfer") { Rules = new KeepsLeaseInTransfer() }, FaultProfile.Handovers, 100),
        new(new("installs a snapshot over newer entries") { Rules = new InstallsOldSnapshot() }, FaultProfile.Fog, 200),
        new(new("counts a repeated command again") { ForgetsAnswers = true }, FaultProfile.Fog, 20),
        new(new("demotes two voters at once") { Rules = new DemotesTwo() }, FaultProfile.Migration, 300) { FirstSeed = 42 },
        new(new("returns empty and votes") { ReturnsEmpty = true }, FaultProfile.Migration, 300) { FirstSeed = 32 },
        new(
            new("elects nodes that lack what it has acknowledged") { Rules = new ForgetsWithItsDisk() },
            FaultProfile.Copies,
            300),
        .. Enum.GetValues<DiskSyncReason>().Select(LeavesOut),
    ];

    private static RandomizedBugCase LeavesOut(DiskSyncReason site) =>
        new(new($"leaves out the sync of {site}") { LeavesOutSync = site }, FaultProfile.Ruins, 300);

    private static RaftEffect? AllButCuts(RaftEffect effect) => effect is RaftEffect.TruncateSuffix ? null : effect;

    private static bool OfEntries(RaftEffect effect) => effect is RaftEffect.PersistEntries;

    // A real bug that the prototype found: late pre-vote responses are counted as votes.
    private static RaftMessage PreVoteAsVote(RaftNode node, RaftMessage message) =>
        message is PreVoteReply { Granted: true } reply
            && node.Role == RaftRole.Candidate && node.Term == reply.Candidacy
            ? new VoteReply(reply.Candidacy, Granted: true)
            : message;

    private sealed class ElectsWhoeverHasLess : RaftSafetyPolicy
    {
        public override bool IsUpToDate(LogIndex lastIndex, Term lastTerm, RaftLog log) => true;
    }

    private sealed class VotesTwice : RaftSafetyPolicy
    {
        public override bool MayVoteFor(MemberId candidate, MemberId? votedFor) => true;
    }

    private sealed class CutsWhatItHolds : RaftSafetyPolicy
    {
        public override bool IsInLogAlready(RaftLog log, LogEntry entry) => false;
    }

    private sealed class ReadsUnconfirmed : RaftSafetyPolicy
    {
        public override bool IsReadConfirmed(long readRound, long confirmedRound) => true;
    }

    private sealed class ReadsOnFollower : RaftSafetyPolicy
    {
        public override bool MayFollowerReadLocally => true;
    }

    private sealed class TrustsOldLease : RaftSafetyPolicy
    {
        public override TimeSpan StepsDownAt(TimeSpan promisedUntil) => TimeSpan.MaxValue;

        public override bool IsLeaseValid(TimeSpan leaseUntil, TimeSpan now) => true;
    }

    private sealed class KeepsPromisesBriefly : RaftSafetyPolicy
    {
        public override bool IsBoundToLeader(NodeState node) =>
            node.Now < node.PromisedUntil - node.Promise + node.Settings.ElectionTimeout;
    }

    private sealed class KeepsLeaseInTransfer : RaftSafetyPolicy
    {
        public override bool MayKeepLeaseInTransfer => true;
    }

    private sealed class ForgetsWithItsDisk : RaftSafetyPolicy
    {
        public override bool HasAcknowledgedEntries(LogPosition last, LogPosition? onceHeld) => true;
    }

    private sealed class DemotesTwo : RaftSafetyPolicy
    {
        public override ClusterConfiguration Change(ClusterConfiguration configuration, MembershipChange change)
        {
            ClusterConfiguration changed = base.Change(configuration, change);
            return change is MembershipChange.Demote
                ? base.Change(changed, new MembershipChange.Demote(changed.Voters[^1]))
                : changed;
        }
    }

    private sealed class InstallsOldSnapshot : RaftSafetyPolicy
    {
        public override bool IsSnapshotRedundant(RaftLog log, SnapshotPoint point) => false;
    }
}
