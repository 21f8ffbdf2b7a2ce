using Catga.Raft.Identity;
using Catga.Raft.Invariants;
using Catga.Raft.Log;
using Catga.Raft.Membership;
using Catga.Raft.Messages;

namespace Catga.Raft.State;

/// <summary>The state of a node that does not depend on its role, and operations that all roles need.</summary>
internal sealed class NodeState
{
    private readonly SeededRandom _jitter;
    private readonly ReadsAwaitingApply _reads = new();
    private readonly Dictionary<MemberId, LogPosition> _acknowledged = [];
    private readonly LogIndex _committedAtStart;
    private readonly bool _hasStartedWithLog;
    private List<RaftEffect> _effects = [];
    private readonly HeartbeatDelayTracker _delays;
    private TimeSpan _diskHeardAt;
    private (MemberId Leader, Term Term)? _heardFrom;
    private TimeSpan _heardAt;
    private TimeSpan _persistedPromise;

    public NodeState(MemberId self, RaftSettings settings, DurableState durable, RaftSafetyPolicy rules)
    {
        Self = self;
        Settings = settings;
        Rules = rules;
        Term = durable.Term;
        VotedFor = durable.VotedFor;
        LastAcknowledged = durable.LastAcknowledged;
        Log = new RaftLog(durable.Snapshot, durable.Entries, settings.MaxLogBytesInMemory)
        {
            CommittedBefore = durable.Committed,
        };
        (_committedAtStart, _hasStartedWithLog) = (Log.CommitIndex, durable.Entries.Count > 0);
        _jitter = new SeededRandom(settings.Seed);
        _delays = new HeartbeatDelayTracker(settings);
        _persistedPromise = durable.LongestPromise;
    }

    public MemberId Self { get; }

    public RaftSettings Settings { get; set; }

    public RaftSafetyPolicy Rules { get; }

    public RaftLog Log { get; }

    public Term Term { get; private set; }

    public MemberId? VotedFor { get; private set; }

    /// <summary>See <see cref="DurableState.LastAcknowledged"/>.</summary>
    public LogPosition? LastAcknowledged { get; private set; }

    /// <summary>The leader of the current term, if this node has heard from it.</summary>
    public MemberId? Leader { get; private set; }

    public TimeSpan Now { get; private set; }

    /// <summary>How long after a message from the leader this node votes for no other node.</summary>
    public TimeSpan Promise => _delays.PromiseAt(Now);

    /// <summary>The longest promise that this node can give. A leader waits as long for its own disk.</summary>
    public TimeSpan LongestPromise => _delays.LongestPromise;

    /// <summary>The time until which this node votes for no other node than the leader that it has heard.</summary>
    public TimeSpan PromisedUntil { get; private set; }

    /// <summary>The last entry that is known to be committed; zero if the node has not learned of any yet.</summary>
    public LogPosition Committed =>
        CommittedIn == Term.Zero ? default : new(Log.CommitIndex, Log.TermAt(Log.CommitIndex)!.Value);

    /// <summary>The term in which the node learned this; zero if it has not learned of any since it started.</summary>
    public Term CommittedIn { get; private set; }

    /// <summary>True if entries have been committed since the node started.</summary>
    private bool HasCommitted => Log.CommitIndex > _committedAtStart;

    /// <summary>Since when the node has been waiting for the disk; null if all entries are durable.</summary>
    public TimeSpan? DiskSilentSince => Log.PersistedIndex == Log.LastIndex ? null : _diskHeardAt;

    public ClusterConfiguration Configuration => Log.Configurations.Latest;

    public int WaitingReads => _reads.Count;

    public bool IsVoter => Configuration.IsVoter(Self);

    /// <summary>True if no other node can be elected.</summary>
    public bool IsOnlyVoter => Configuration.Voters.Count == 1 && IsVoter;

    /// <summary>A promise that the node gave before it stopped may still last.</summary>
    public void Start()
    {
        PromisedUntil = Now + _persistedPromise;
        if (Settings.IsSlowAfterStart)
            _delays.Add(LongestPromise, Now);
    }

    /// <summary>True if entries are still missing because the disk was restored from an older copy.</summary>
    public bool LacksEntries => LastAcknowledged is { } held && Log.Last.IsBehind(held);

    /// <summary>
    /// True if the node can start an election. It must be a voter (dissertation §4.2.2), and must not lack entries that
    /// it has acknowledged. A standby node that is the only voter could not hand over afterwards.
    /// </summary>
    public bool MayCampaign =>
        IsVoter && !(Settings.IsStandby && IsOnlyVoter)
        && Rules.HasAcknowledgedEntries(Log.Last, LastAcknowledged);

    /// <summary>On a standby node, the voter that wants to lead but lacks this node's entries, if any.</summary>
    public MemberId? Successor { get; set; }

    /// <summary>
    /// The snapshot that is being received. It outlasts the role, because a slow link can make a follower start an
    /// election. The term identifies the sender, whose bytes can differ from those of another node.
    /// </summary>
    public (Term Term, LogIndex Index, long NextOffset) IncomingSnapshot { get; set; }

    public void BeginStep(TimeSpan now)
    {
        Invariant.Holds(now >= Now, "Time does not run backwards.");
        Now = now;
    }

    public List<RaftEffect> EndStep()
    {
        List<RaftEffect> effects = _effects;
        _effects = [];
        return effects;
    }

    public void Perform(RaftEffect effect) => _effects.Add(effect);

    public void Refuse(long id, RefusalReason reason) => Perform(new RaftEffect.Refused(id, reason, Leader));

    public void Send(MemberId to, RaftMessage message) => Perform(new RaftEffect.Send(to, message));

    /// <summary>Returns when this node starts an election: not before its promise has ended.</summary>
    public TimeSpan DrawElectionDeadline(TimeSpan wait)
    {
        TimeSpan earliest = PromisedUntil - wait;
        return (earliest > Now ? earliest : Now) + _jitter.Stretch(wait);
    }

    public Term DrawNextTerm() => _hasStartedWithLog && !HasCommitted && Settings.MaxTermStepAfterStart > 1
        ? new Term(Term.Value + _jitter.Step(Settings.MaxTermStepAfterStart))
        : Term.Next;

    /// <summary>Enters a term. Term and vote are stored before anything is sent in it (Raft §5.2).</summary>
    public void EnterTerm(Term term, MemberId? votedFor)
    {
        Invariant.Holds(term >= Term, "Terms only rise.");
        if (term > Term)
            SetLeader(null);
        Term = term;
        VotedFor = votedFor;
        if (PromisedUntil <= Now)
            _persistedPromise = TimeSpan.Zero;

        // The node has received again what it had acknowledged.
        if (!LacksEntries)
            LastAcknowledged = null;

        // If the vote follows directly after the new term, one write is enough for both.
        if (_effects is [.., RaftEffect.PersistVote pending] && pending.Term == term)
            _effects.RemoveAt(_effects.Count - 1);
        PersistVote();
    }

    /// <summary>Remembers how much a follower has acknowledged, also after this node has stopped leading.</summary>
    public void RecordAcknowledged(MemberId follower, LogIndex match)
    {
        if (match == LogIndex.Zero || Log.TermAt(match) is not { } term)
            return;

        LogPosition acknowledged = new(match, term);
        if (_acknowledged.GetValueOrDefault(follower).IsBehind(acknowledged))
            _acknowledged[follower] = acknowledged;
    }

    /// <summary>Tells a member what it has acknowledged to this node.</summary>
    public void SendReminder(MemberId peer)
    {
        if (_acknowledged.TryGetValue(peer, out LogPosition acknowledged))
            Send(peer, new Reminder(Term, acknowledged));
    }

    /// <summary>Handles a member's message about what this node has acknowledged.</summary>
    /// <returns>True if the node lacks some of them, because its disk was restored from an older copy.</returns>
    public bool TryAcceptReminder(LogPosition acknowledged)
    {
        // If this node has committed entries since startup, the cluster has already continued, with or without the
        // missing entries.
        if (HasCommitted || !Log.Last.IsBehind(acknowledged) || LastAcknowledged?.IsBehind(acknowledged) == false)
            return false;

        // The node may have voted in this term and forgotten it, so it votes for no other node.
        LastAcknowledged = acknowledged;
        EnterTerm(Term, VotedFor ?? Self);
        Perform(new RaftEffect.FoundOutdated(acknowledged, Log.Last));
        return true;
    }

    /// <summary>
    /// Handles a message from the leader. The node promises to vote for no other node, and stores the length of the
    /// promise before it replies.
    /// </summary>
    public void LeaderHeard(MemberId leader)
    {
        if (_heardFrom == (leader, Term))
            _delays.Add(Now - _heardAt - Settings.HeartbeatInterval, Now);
        (_heardFrom, _heardAt) = ((leader, Term), Now);
        SetLeader(leader);
        Successor = null;

        if (Now + Promise > PromisedUntil)
            PromisedUntil = Now + Promise;
        PersistPromise();
    }

    /// <summary>Records that this node, as the leader, sent a heartbeat later than planned.</summary>
    public void SentHeartbeatLate(TimeSpan delay) => _delays.Add(delay, Now);

    public void SetLeader(MemberId? leader)
    {
        if (leader == Leader)
            return;

        Leader = leader;
        Perform(new RaftEffect.LeaderChanged(Term, leader));
    }

    public void Persist(IReadOnlyList<LogEntry> entries)
    {
        if (entries[0].Index == Log.PersistedIndex.Next)
            _diskHeardAt = Now; // The disk had nothing to write until now.
        Perform(new RaftEffect.PersistEntries(entries) { Committed = Log.CommitIndex });
    }

    public void EntriesPersisted(LogIndex index, Term term)
    {
        Log.Persisted(index, term);
        _diskHeardAt = Now;
    }

    public void CommitTo(LogIndex index)
    {
        if (index <= Log.CommitIndex)
            return;

        Perform(new RaftEffect.Apply(Log.CommitTo(index)));
        CommittedIn = Term;
        FinishReads();
    }

    /// <summary>Replaces the log by a snapshot from the leader.</summary>
    public void StartAfter(SnapshotPoint snapshot)
    {
        Log.Replace(snapshot);
        CommittedIn = Term;
    }

    public void Compact(LogIndex snapshotIndex, LogIndex keepsAfter)
    {
        LogIndex start = Log.Start;
        Log.Compact(snapshotIndex, Settings.EntriesKeptBehindSnapshot, Settings.BytesKeptBehindSnapshot, keepsAfter);
        if (Log.Start > start)
            Perform(new RaftEffect.DropPrefix(Log.Start));
    }

    /// <summary>Completes a read as soon as an entry is applied, which may already be the case.</summary>
    public void AwaitApplied(long readId, LogIndex index)
    {
        _reads.Add(readId, index);
        FinishReads();
    }

    public void FinishReads()
    {
        while (_reads.TryTake(Log.CommitIndex, out long readId))
            Perform(new RaftEffect.ReadReady(readId));
    }

    // Only the shortest and the longest possible promise are written, so that few heartbeats have to wait for the disk.
    private void PersistPromise()
    {
        TimeSpan length = Promise > Settings.ElectionTimeout ? LongestPromise : Settings.ElectionTimeout;
        bool isLonger = length > _persistedPromise;
        bool mayBeShorter = length < _persistedPromise && PromisedUntil <= Now + length;
        if (!isLonger && !mayBeShorter)
            return;

        _persistedPromise = length;
        PersistVote();
    }

    private void PersistVote() =>
        Perform(new RaftEffect.PersistVote(Term, VotedFor)
        {
            LastAcknowledged = LastAcknowledged,
            LongestPromise = _persistedPromise,
        });
}
