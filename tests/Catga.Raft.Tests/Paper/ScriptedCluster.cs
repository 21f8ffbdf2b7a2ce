using Catga.Raft.Hosting.Storage;
using Catga.Raft.Tests.Simulation;
using Catga.Raft.Tests.Simulation.Disks;

namespace Catga.Raft.Tests.Paper;

/// <summary>
/// A cluster that the test controls step by step. Disk writes complete immediately, messages wait until the test
/// delivers them, and time passes only when the test advances it.
/// </summary>
internal sealed class ScriptedCluster
{
    public static readonly TimeSpan ElectionTimeout = TimeSpan.FromMilliseconds(150);
    private readonly Dictionary<string, Actor> _actors = [];
    private readonly List<(MemberId From, MemberId To, RaftMessage Message)> _waiting = [];
    private readonly SimulationTranscript _transcript = new(isOn: true);
    private readonly RaftSafetyPolicy _rules;
    private readonly RaftSettings _settings;
    private readonly string _standby;
    private TimeSpan _now;

    public ScriptedCluster(string names, RaftSafetyPolicy? rules = null, RaftSettings? settings = null, string standby = "")
    {
        _standby = standby;
        _rules = rules ?? new RaftSafetyPolicy();
        _settings = settings ?? new RaftSettings { ElectionTimeout = ElectionTimeout };
        First = new([.. names.Select(name => Member(name.ToString()))]);
        foreach (char name in names)
            Add(name.ToString(), First);
    }

    public ClusterConfiguration First { get; }

    public TimeSpan Now => _now;

    public string Told => _transcript.Tell();

    /// <summary>Determines what is actually written to a disk. By default, all writes are.</summary>
    public Func<RaftEffect, RaftEffect> Writes { get; init; } = effect => effect;

    public IReadOnlyList<(MemberId From, MemberId To, RaftMessage Message)> Waiting => _waiting;

    public static MemberId Member(string name) => new(name, 1);

    public RaftNode this[string name] => _actors[name].Node;

    public RaftStatus StatusOf(string name) => this[name].Status;

    public IReadOnlyList<RaftEffect> EffectsOf(string name) => _actors[name].Effects;

    public LogEntry[] LogOf(string name) => [.. _actors[name].Disk.State.Durable.Entries];

    public LogEntry[] AppliedBy(string name) =>
        [.. EffectsOf(name).OfType<RaftEffect.Apply>().SelectMany(apply => apply.Entries)];

    public void Add(string name, ClusterConfiguration? configuration = null)
    {
        _actors[name] = new Actor
        {
            Self = Member(name),
            Disk = ScriptedDisk.For(configuration ?? ClusterConfiguration.Empty),
        };
        Restart(name);
    }

    /// <summary>Crashes a node and restarts it with the state on its disk.</summary>
    public void Restart(string name)
    {
        Actor actor = _actors[name];
        actor.Effects.Clear();
        RaftSettings settings = _settings with { Seed = name[0], IsStandby = _standby.Contains(name) };
        actor.Node = new RaftNode(actor.Self, settings, actor.Disk.State.Durable, _rules);
        _waiting.RemoveAll(one => one.From.Node == actor.Self.Node);
        Step(name, new RaftInput.Started(_now));
    }

    /// <summary>Crashes a node and restarts it with an empty disk.</summary>
    public void RestartEmpty(string name, ulong incarnation)
    {
        Actor actor = _actors[name];
        bool isItself = incarnation == Member(name).Incarnation.Value;
        actor.Disk = ScriptedDisk.For(isItself ? First : ClusterConfiguration.Empty);
        actor.Self = Member(name) with { Incarnation = new Incarnation(incarnation) };
        Restart(name);
    }

    public PersistedStateModel CopyDisk(string name) => _actors[name].Disk.State.Copy();

    /// <summary>Crashes a node and restarts it with a copy of its disk.</summary>
    public void RestartWith(string name, PersistedStateModel copy)
    {
        _actors[name].Disk = new ScriptedDisk(copy.Copy());
        Restart(name);
    }

    /// <summary>A connection between two nodes opens.</summary>
    public void Connect(string one, string other)
    {
        Step(one, new RaftInput.PeerConnected(_now, Member(other)));
        Step(other, new RaftInput.PeerConnected(_now, Member(one)));
    }

    public void Pass(TimeSpan time) => _now += time;

    public void Step(string name, RaftInput input)
    {
        Actor actor = _actors[name];
        foreach (RaftEffect effect in actor.Node.Step(input))
        {
            actor.Effects.Add(effect);
            if (TranscriptFormatter.Of(effect) is { } line)
                _transcript.Say(_now, $"{name}      {line}");
            if (effect is RaftEffect.Send send)
                _waiting.Add((actor.Self, send.To, send.Message));
            actor.Disk.Write(Writes(effect));
            actor.Disk.Sync();
            if (AnswerOf(actor.Disk, effect) is { } answer)
                Step(name, answer);
        }
    }

    public void Propose(string name, string command = "x") =>
        Step(name, new RaftInput.Propose(_now, [new Proposal(0, System.Text.Encoding.UTF8.GetBytes(command))]));

    /// <summary>Saves a snapshot at the node's commit index, and compacts the log up to it.</summary>
    public void TakeSnapshot(string name, byte[] content)
    {
        RaftLog log = this[name].Log;
        LogIndex index = log.CommitIndex;
        SnapshotPoint point = new(index, log.TermAt(index)!.Value, log.Configurations.At(index));
        ScriptedDisk disk = _actors[name].Disk;
        using (Stream stream = disk.CreateSnapshot(point))
            stream.Write(content);
        disk.PublishSnapshot(point);
        Step(name, new RaftInput.SnapshotTaken(_now, point.Index));
    }

    public byte[] SnapshotOf(string name) => _actors[name].Disk.State.SnapshotContent;

    /// <summary>Advances the time by two election timeouts, and fires only this node's timer.</summary>
    public void TimeOut(string name)
    {
        Pass(2 * ElectionTimeout);
        Step(name, new RaftInput.TimerElapsed(_now));
    }

    public void Heartbeat(string name)
    {
        Pass(_settings.HeartbeatInterval);
        Step(name, new RaftInput.TimerElapsed(_now));
    }

    public void Hear(string to, string from, RaftMessage message) =>
        Step(to, new RaftInput.MessageReceived(_now, Member(from), message));

    /// <summary>
    /// Delivers the pending messages between the given nodes, and their responses, until none is left.
    /// </summary>
    public void Talk(string among, Func<RaftMessage, bool>? only = null)
    {
        while (_waiting.FindIndex(one => Among(one, among) && only?.Invoke(one.Message) != false) is int next and >= 0)
        {
            (MemberId from, MemberId to, RaftMessage message) = _waiting[next];
            _waiting.RemoveAt(next);
            if (_actors[to.Node.Value].Self != to)
                continue; // Another incarnation is another member.

            _transcript.Say(_now, $"{from.Node} → {to.Node}  {TranscriptFormatter.Of(message)}");
            Step(to.Node.Value, new RaftInput.MessageReceived(_now, from, message));
        }
    }

    /// <summary>Drops all pending messages.</summary>
    public void Lose() => _waiting.Clear();

    /// <summary>Makes a node time out and win with the votes of the given nodes. The others get no messages.</summary>
    public void Elect(string name, string voters)
    {
        Lose();
        TimeOut(name);
        Talk(name + voters);
        Lose();
    }

    /// <summary>
    /// Makes a node time out and request votes from the given nodes. It tries several times, because it may first have
    /// to step down or learn of a newer term. Only vote messages are delivered, so those of the new leader stay
    /// pending.
    /// </summary>
    public bool Stand(string name, string voters)
    {
        int attempts = 4;
        do
        {
            Lose();
            TimeOut(name);
            Talk(name + voters, message => message is PreVoteRequest or PreVoteReply or VoteRequest or VoteReply);
        }
        while (this[name].Role != RaftRole.Leader && --attempts > 0);

        return this[name].Role == RaftRole.Leader;
    }

    /// <summary>A node wins, and its first entry is committed everywhere.</summary>
    public void Lead(string leader, string others)
    {
        Elect(leader, others);
        Heartbeat(leader);
        Talk(leader + others);
    }

    /// <summary>
    /// Proposes a membership change and delivers messages among the given nodes. Pass none if the leader should reject
    /// it.
    /// </summary>
    public void Change(string leader, MembershipChange change, string among, bool losesEarlier = true)
    {
        if (losesEarlier)
            Lose();
        Step(leader, new RaftInput.ChangeMembership(_now, Id: 1, change));
        Talk(among);
        if (among.Length > 0)
        {
            Heartbeat(leader);
            Talk(among);
            Lose();
        }
    }

    private RaftInput? AnswerOf(ScriptedDisk disk, RaftEffect effect) => effect switch
    {
        RaftEffect.PersistVote vote => new RaftInput.VotePersisted(_now, vote.Term),
        RaftEffect.PersistEntries { Entries: [.., var last] } =>
            new RaftInput.EntriesPersisted(_now, last.Index, last.Term),
        RaftEffect.ReadEntries read =>
            new RaftInput.EntriesRead(_now, read.For, disk.ReadEntries(read.From, read.MaxEntries, read.MaxBytes)),
        RaftEffect.ReadSnapshot read => ReadSnapshot(disk, read),
        _ => null,
    };

    private RaftInput.SnapshotRead ReadSnapshot(ScriptedDisk disk, RaftEffect.ReadSnapshot read)
    {
        SnapshotPiece piece = disk.ReadSnapshot(read.SnapshotIndex, read.Offset, read.MaxBytes);
        return new(_now, read.For, piece.Point, piece.Offset, piece.Content, piece.IsLast);
    }

    private static bool Among((MemberId From, MemberId To, RaftMessage Message) one, string names) =>
        names.Contains(one.From.Node.Value) && names.Contains(one.To.Node.Value);

    private sealed class Actor
    {
        public required MemberId Self { get; set; }

        public required ScriptedDisk Disk { get; set; }

        public RaftNode Node { get; set; } = null!;

        public List<RaftEffect> Effects { get; } = [];
    }
}
