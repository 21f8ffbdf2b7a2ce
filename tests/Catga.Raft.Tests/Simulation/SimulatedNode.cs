using System.Diagnostics.CodeAnalysis;
using Catga.Raft.Tests.Simulation.Disks;

namespace Catga.Raft.Tests.Simulation;

/// <summary>A machine with a clock and a disk, on which a node runs and restarts.</summary>
internal sealed class SimulatedNode
{
    private readonly SimulatedCluster _world;
    private readonly double _clockRate;
    private readonly Queue<Action> _inbox = new();
    private SimulatedFileSystem _disk;
    private DurabilityChecker _witness;
    private (SimulatedFileSystem Disk, DurabilityChecker Witness)? _copy;
    private (MemberId From, Reminder Message)? _reminder;
    private SimulatedProcess _life;
    private RaftNode? _formerCore;

    public SimulatedNode(SimulatedCluster world, MemberId self)
    {
        _world = world;
        Self = self;
        _clockRate = 1 + ((world.Random.NextDouble() - 0.5) * 2 * world.Profile.ClockDrift);
        Format();
        _life = NewLife();
    }

    public MemberId Self { get; private set; }

    /// <summary>The Raft core of the current run, or of the last run that created one.</summary>
    public RaftNode ConsensusRunner => _life.ConsensusRunner ?? _formerCore!;

    public LogIndex Applied => _life.Applied;

    /// <summary>The in-memory state of the node's current run.</summary>
    public VolatileNodeState Memory => _life.Memory;

    public bool IsUp => !_life.IsOver;

    public bool IsPaused { get; private set; }

    public bool IsLeading => IsUp && ConsensusRunner.Role == RaftRole.Leader;

    /// <summary>Incremented when the disk is replaced by an older copy, which breaks existing connections.</summary>
    public int Restored { get; private set; }

    public bool HasCopy => _copy is not null;

    /// <summary>Whether its disk is an older copy, and has not caught up.</summary>
    public bool IsOutdated => _reminder is { } reminder && ConsensusRunner.Log.Last.IsBehind(reminder.Message.Acknowledged);

    /// <summary>The time until which no disk operation completes.</summary>
    public TimeSpan DiskStallsUntil { get; set; }

    /// <summary>The node's own monotonic clock, which runs at its own rate.</summary>
    public TimeSpan Clock => _world.Schedule.Now * _clockRate;

    /// <summary>What an application on this node would do: compare the lease with the clock at use.</summary>
    public bool TrustsItsLease =>
        IsUp && ConsensusRunner.LeaseUntil is { } until && (_world.Bug.JudgesLeaseByTimer || Clock < until);

    public TimeSpan TrueTimeOf(TimeSpan clock) => clock / _clockRate;

    public void Begin() => _life.Begin();

    public void Hear(MemberId from, RaftMessage message) =>
        Do(() => _life.Take(new RaftInput.MessageReceived(Clock, from, _world.Bug.Hears(ConsensusRunner, message))));

    public void Ask(Func<TimeSpan, RaftInput> input) => Do(() => _life.Take(input(Clock)));

    /// <summary>Runs an action as soon as the node is not paused.</summary>
    public void Do(Action action)
    {
        if (!IsUp)
            return;

        if (IsPaused)
            _inbox.Enqueue(action);
        else
            action();
    }

    /// <summary>Crashes the node. Unsynced writes survive a process crash, but not a power failure.</summary>
    public void Crash(bool losesPower)
    {
        if (!IsUp)
            return;

        _world.Tell(losesPower ? $"{Self.Node} loses its power" : $"{Self.Node} dies");
        _life.End();
        IsPaused = false;
        _inbox.Clear();
        if (losesPower)
            _disk.Crash(_world.Random);
        else
            _disk.Kill();
        _world.Clients.Forgotten(this);
        _world.Network.RepeatedBytes?.Crashed(Self.Node);
    }

    public void Restart()
    {
        if (IsUp)
            return;

        _world.Tell($"{Self.Node} starts again");
        _formerCore = ConsensusRunner;
        _life = NewLife();
        Begin();

        // The connection to the peer that knows of the missing entries is reopened too.
        if (IsUp && IsOutdated)
            Hear(_reminder!.Value.From, _reminder.Value.Message);
    }

    /// <summary>Keeps a copy of the disk, unless something is being written.</summary>
    public void CopyDisk()
    {
        if (_witness.TryCopy() is { } witness)
            _copy = (_disk.Copy(), witness);
    }

    /// <summary>
    /// Restores the copy of the disk. After the restart, the first message is a reminder from a peer that knows of
    /// later entries.
    /// </summary>
    public void RestoreCopy(MemberId from, Reminder reminder)
    {
        Crash(losesPower: false);
        _world.Tell($"the disk of {Self.Node} is replaced by an older copy");
        (_disk, _witness) = _copy!.Value;
        (_copy, _reminder) = (null, (from, reminder));
        Restored++;

        // Restoring a disk takes longer than any promise to a leader lasts, and an older copy may not hold the latest one.
        _world.Schedule.After(TimeSpan.FromMilliseconds(900), Restart);
    }

    /// <summary>Restarts the node with an empty disk. Unless a bug is planted, it gets a new incarnation.</summary>
    public void RestartEmpty()
    {
        Crash(losesPower: false);
        if (!_world.Bug.ReturnsEmpty)
            Self = new MemberId(Self.Node, new Incarnation(Self.Incarnation.Value + 1));
        Format();
        _world.Tell($"{Self.Node} has lost its disk");
        Restart();
    }

    public void Pause() => IsPaused = IsUp;

    public void Resume()
    {
        IsPaused = false;
        while (!IsPaused && _inbox.TryDequeue(out Action? action))
            action();
    }

    [MemberNotNull(nameof(_disk), nameof(_witness))]
    private void Format()
    {
        _disk = _world.NewDisk();
        _witness = new DurabilityChecker(Self, new PersistedStateModel(_world.Founding.Start));
    }

    private SimulatedProcess NewLife() => new(_world, this, _disk, _witness);
}
