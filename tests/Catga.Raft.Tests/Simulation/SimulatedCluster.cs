using Catga.Raft.Hosting.Formation;

namespace Catga.Raft.Tests.Simulation;

/// <summary>One simulation of nodes, clients and faults in virtual time, determined by one seed.</summary>
internal sealed class SimulatedCluster
{
    public const int MaxInFlight = 4;

    private static readonly TimeSpan Recovery = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan LongestElectionTimeout = TimeSpan.FromMilliseconds(150);
    private readonly int _seed;
    private readonly SimulationTranscript _transcript;

    public SimulatedCluster(
        int seed,
        int nodes,
        FaultProfile profile,
        InjectedBug? bug = null,
        bool withTranscript = false,
        Func<ICounterStateMachine>? newState = null)
    {
        _seed = seed;
        Random = new Random(seed);
        Profile = profile;
        Bug = bug ?? InjectedBug.None;
        NewState = newState ?? (() => new CounterStateMachine(Bug.ForgetsAnswers, profile.CommandPadding, profile.SnapshotPadding));
        IsOtherState = newState is not null;
        _transcript = new SimulationTranscript(withTranscript);
        Network = new SimulatedNetwork(Schedule, Random, profile);
        InvariantChecker = new InvariantChecker(this);
        Clients = new SimulatedClients(this);
        ClusterConfiguration founders = new([.. Enumerable.Range(0, nodes).Select(Name)]);
        Founding = new Founding(new SnapshotPoint(LogIndex.Zero, Term.Zero, founders), Former: null);
        Nodes = [.. founders.Voters.Select(member => new SimulatedNode(this, member))];
    }

    public Random Random { get; }

    public FaultProfile Profile { get; }

    public InjectedBug Bug { get; }

    /// <summary>Creates the replicated state as it is before the first entry.</summary>
    public Func<ICounterStateMachine> NewState { get; }

    /// <summary>Whether the replicated state differs from the simulator's default.</summary>
    public bool IsOtherState { get; }

    public VirtualTimeScheduler Schedule { get; } = new();

    public SimulatedNetwork Network { get; }

    public InvariantChecker InvariantChecker { get; }

    public SimulatedClients Clients { get; }

    /// <summary>The initial configuration of the cluster. Every node stores it, even one that joins later.</summary>
    public Founding Founding { get; }

    public List<SimulatedNode> Nodes { get; }

    /// <summary>The last reminder that a node has sent.</summary>
    public Reminder? Reminder { get; set; }

    /// <summary>Whether the transcript is being recorded.</summary>
    public bool IsTold => _transcript.IsOn;

    /// <summary>
    /// Whether nodes can crash at any point. This is true after all have started, until the faults end.
    /// </summary>
    public bool MayDie { get; private set; }

    /// <summary>The number of file operations that failed because a scanner had the file open.</summary>
    public long SharingViolations { get; set; }

    public string Story => _transcript.Tell();

    /// <summary>Runs a simulation. If it fails, runs it again with a transcript.</summary>
    public static SimulatedCluster Run(
        int seed, int nodes, FaultProfile profile, TimeSpan duration, Func<ICounterStateMachine>? newState = null)
    {
        SimulatedCluster simulation = new(seed, nodes, profile, newState: newState);
        try
        {
            simulation.Run(duration);
            return simulation;
        }
        catch (Exception failure) when (failure is InvariantViolationException or BrokenInvariantException)
        {
            SimulatedCluster replay = new(seed, nodes, profile, withTranscript: true, newState: newState);
            string message = replay.FirstFailure(duration) ?? "The replay ran well: something is not deterministic!";
            throw new InvariantViolationException(
                $"{message}\n{simulation}: {simulation.ReplayCommand(duration)}\n"
                + replay._transcript.Tell(lines: 150));
        }
    }

    /// <summary>Returns the first failure, or null if there was none.</summary>
    public string? FirstFailure(TimeSpan duration)
    {
        try
        {
            Run(duration);
            return null;
        }
        catch (Exception failure) when (failure is InvariantViolationException or BrokenInvariantException)
        {
            return failure.Message;
        }
    }

    public string ReplayCommand(TimeSpan duration) =>
        $"eng/simulate --profile {Profile} --nodes {Nodes.Count} --seconds {duration.TotalSeconds:0} --seed {_seed}"
        + (IsOtherState ? " --state store" : "");

    public SimulatedNode Find(NodeId node) => Nodes.Find(one => one.Self.Node == node)!;

    public SimulatedFileSystem NewDisk() => new() { LeftOut = Bug.LeavesOutSync };

    /// <summary>True if every node, even one that is down, knows a member in its final role.</summary>
    public bool IsMember(MemberId member) => Nodes.TrueForAll(node => IsObserver(member.Node)
        ? node.ConsensusRunner.Configuration.IsLearner(member)
        : node.ConsensusRunner.Configuration.IsVoter(member));

    public bool IsObserver(NodeId node) =>
        Profile.HasStandbyAndObserver && Nodes.Count >= 5 && Nodes[^1].Self.Node == node;

    /// <summary>True for the standby node and the observer.</summary>
    public bool MustNotLead(NodeId node) =>
        IsObserver(node) || (Profile.HasStandbyAndObserver && Nodes[2].Self.Node == node);

    public RaftSettings NewSettings(NodeId node)
    {
        TimeSpan electionTimeout = Profile.HasMixedTimeouts
            ? Random.Between(LongestElectionTimeout / 3, LongestElectionTimeout)
            : LongestElectionTimeout;
        return SettingsWith(electionTimeout) with { IsStandby = MustNotLead(node) };
    }

    private RaftSettings SettingsWith(TimeSpan electionTimeout) => new()
    {
        ElectionTimeout = electionTimeout,
        HeartbeatInterval = electionTimeout / 3,
        Seed = (ulong)Random.NextInt64(),
        MaxTermStepAfterStart = Profile.RestoreEvery > TimeSpan.Zero ? 1000 : 1,
        LeaseReads = Profile.LeaseReads,
        MaxEntriesPerAppend = 8,
        MaxInFlightAppends = MaxInFlight,
        MaxBytesPerAppend = Profile.HasSlowLinks ? Profile.SnapshotChunkBytes : 64 * 1024,
        MaxCommandBytes = 1024,
        MaxLogBytesInMemory = Profile.LogBytesInMemory,
        EntriesKeptBehindSnapshot = Profile.EntriesKept,
        SnapshotChunkBytes = Profile.SnapshotChunkBytes,
        MaxPendingReads = 50,
    };

    public void Deliver(MemberId from, MemberId to, RaftMessage message)
    {
        Reminder = message as Reminder ?? Reminder;
        SimulatedNode sender = Find(from.Node);
        int restored = sender.Restored;
        Network.Send(from.Node, to.Node, message, () =>
        {
            SimulatedNode node = Find(to.Node);
            if (node.Self != to || !node.IsUp || sender.Restored != restored)
            {
                Network.RepeatedBytes?.Lost(from.Node, to.Node);
                return; // Another incarnation is another member, and broken connections deliver nothing.
            }

            if (IsTold)
                Tell($"{from.Node} → {to.Node}  {TranscriptFormatter.Of(message)}");
            node.Hear(from, message);
        });
    }

    /// <summary>Crashes a node's process or its machine, and restarts it later.</summary>
    public void CrashForAWhile(SimulatedNode node) => CrashForAWhile(node, losesPower: Random.Next(2) == 0);

    public void CrashForAWhile(SimulatedNode node, bool losesPower)
    {
        node.Crash(losesPower);
        Schedule.After(Random.Between(TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(800)), node.Restart);
    }

    public void Tell(string line)
    {
        if (IsTold)
            _transcript.Say(Schedule.Now, line);
    }

    public void Tell(SimulatedNode node, RaftEffect effect)
    {
        if (IsTold && TranscriptFormatter.Of(effect) is { } line)
            Tell($"{node.Self.Node}      {line}");
    }

    public void Run(TimeSpan duration)
    {
        foreach (SimulatedNode node in Nodes)
            node.Begin();
        MayDie = true;
        Clients.Start(3);
        new FaultInjector(this).Begin();
        new SimulatedAdministrator(this).Begin();
        Schedule.RunUntil(duration);

        Recover();
        InvariantChecker.CheckRefused(Clients.History);
        LinearizabilityChecker.Check(Clients.History);
    }

    /// <summary>
    /// With the network healed and all nodes running, a leader must be elected soon, and all nodes must see its
    /// commits.
    /// </summary>
    private void Recover()
    {
        Tell("all is healed");
        Network.Heal();
        MayDie = false;
        foreach (SimulatedNode node in Nodes)
        {
            node.DiskStallsUntil = TimeSpan.Zero;
            node.Resume();
            node.Restart();
        }

        if (Profile.HasSlowLinks)
            CatchUpDuringWrites();
        Clients.Stop();
        Schedule.RunUntil(Schedule.Now + Recovery);
        SimulatedNode leader = Nodes
            .Where(node => node.ConsensusRunner.Status.Leader == node.Self)
            .MaxBy(node => node.ConsensusRunner.Term.Value)
            ?? throw new InvariantViolationException($"Progress: nobody leads {Recovery.TotalSeconds} s after all was healed");

        ClientOperation count = Clients.Invoke(leader, isRead: false);
        ClientOperation read = Clients.Invoke(leader, isRead: true);
        Schedule.RunUntil(Schedule.Now + TimeSpan.FromSeconds(1));
        if (!count.IsAnswered || !read.IsAnswered)
            throw new InvariantViolationException($"Progress: {leader.Self} leads and does not answer");

        foreach (MemberId member in leader.ConsensusRunner.Configuration.Members)
        {
            SimulatedNode node = Find(member.Node);
            if (node.Self == member && node.Applied != leader.Applied)
                throw new InvariantViolationException($"Progress: {member} has {node.Applied}, the leader {leader.Applied}");
        }
    }

    /// <summary>Every node must come within a second of the cluster's commits, while the clients keep writing.</summary>
    private void CatchUpDuringWrites()
    {
        List<SimulatedNode> behind = [.. Nodes];
        for (int second = 0; second < 20 && behind.Count > 0; second++)
        {
            LogIndex committed = new(InvariantChecker.Committed);
            Schedule.RunUntil(Schedule.Now + TimeSpan.FromSeconds(1));
            behind.RemoveAll(node => node.Applied >= committed);
        }

        if (behind.Count > 0)
            throw new InvariantViolationException($"Progress: {behind[0].Self} has {behind[0].Applied} of {InvariantChecker.Committed} after 20 s of writes");
    }

    private static MemberId Name(int number) => new(((char)('a' + number)).ToString(), 1);

    public override string ToString() => $"seed {_seed}, {Nodes.Count} nodes, profile {Profile}";
}
