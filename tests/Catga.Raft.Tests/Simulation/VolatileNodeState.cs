using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Storage;

namespace Catga.Raft.Tests.Simulation;

/// <summary>The in-memory state that a node loses in a crash: the replicated state and its applied index.</summary>
internal sealed class VolatileNodeState(SimulatedCluster world, SimulatedNode node)
{
    private readonly ICounterStateMachine _state = world.NewState();

    public LogIndex Applied { get; private set; }

    /// <summary>
    /// The configuration as of the last applied entry. The core may be ahead and no longer have it, because installing
    /// a snapshot discards earlier entries while committed ones are still waiting to be applied.
    /// </summary>
    public ClusterConfiguration Configuration { get; private set; } = ClusterConfiguration.Empty;

    /// <summary>The last index that a snapshot covers.</summary>
    public LogIndex SavedUpTo { get; set; }

    public bool WantsSnapshot => Applied.Value - SavedUpTo.Value >= world.Profile.SnapshotEvery;

    public CounterValue Read(int key) => _state.Read(key);

    public byte[] CommandFor(ClientOperation operation) => _state.CommandFor(operation);

    public IStateSnapshot TakeSnapshot() => _state.TakeSnapshot();

    public void Restore(IRaftStorage storage)
    {
        (SnapshotPoint point, Stream content) = storage.OpenSnapshot();
        using (content)
            _state.Restore(content);
        Applied = SavedUpTo = point.Index;
        Configuration = point.Configuration;
    }

    public void Apply(LogEntry entry)
    {
        if (entry.Index != Applied.Next)
            throw new InvariantViolationException($"State machine safety: {node.Self} applies {entry} after {Applied}");

        Applied = entry.Index;
        Configuration = entry.Configuration ?? Configuration;
        AppliedCommandResult answer = entry.Kind == EntryKind.Command
            ? (AppliedCommandResult)_state.Apply(entry.Index, entry.Command)!
            : AppliedCommandResult.Nothing;
        world.InvariantChecker.Applied(node, entry, answer);
        world.Clients.Applied(node, entry, answer);
    }
}
