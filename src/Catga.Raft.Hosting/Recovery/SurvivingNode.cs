using Catga.Raft.Hosting.Runtime;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Storage;

namespace Catga.Raft.Hosting.Recovery;

/// <summary>The one node that still has its state. Its folder is locked, so that the node cannot run.</summary>
internal sealed class SurvivingNode : IDisposable
{
    private readonly NodeStorage _storage;
    private readonly IReplicatedState _state;

    private SurvivingNode(NodeStorage storage, StoredIdentity identity, LoadedState loaded, IReplicatedState state)
    {
        _storage = storage;
        _state = state;
        DurableState durable = loaded.Durable;
        Node = identity.Self.Node;
        Cluster = loaded.Founding.Id;
        Configuration = loaded.Configuration;
        LogIndex last = durable.Entries is [.., LogEntry entry] ? entry.Index : durable.Snapshot.Index;
        LastEntry = (last, durable.Term);
    }

    public NodeId Node { get; }

    public ClusterId Cluster { get; }

    public ClusterConfiguration Configuration { get; }

    /// <summary>The last index in its log, and its term.</summary>
    public (LogIndex Index, Term Term) LastEntry { get; }

    /// <summary>The URL at which its cluster reached the node.</summary>
    public Uri Endpoint => Configuration.AddressOf(Node) is { } address
        ? new Uri(address)
        : throw new NodeStorageException($"The state of {Node} does not contain its endpoint. Set the endpoint.");

    /// <summary>Opens the folder, and applies the whole log to the state.</summary>
    public static SurvivingNode Open(string folder, NodeId? node, IReplicatedState state)
    {
        NodeStorage storage = RecoveryFolderOperations.Open(folder, node);
        try
        {
            StoredIdentity identity = storage.Identity!;
            if (identity.Founding is null)
            {
                throw new NodeStorageException(
                    $"{identity.Self.Node} in {folder} has never belonged to a cluster: it has nothing to recover.");
            }

            LoadedState loaded = LoadedState.From(storage, identity, FeatureLevels.Newest);
            if (!loaded.WasMember(identity.Self))
            {
                loaded.Content?.Dispose();
                throw new NodeStorageException(
                    $"{identity.Self.Node} in {folder} was being added to its cluster and was not a member yet, so "
                    + "its state is incomplete.");
            }

            CatchUp(loaded, state);
            return new SurvivingNode(storage, identity, loaded, state);
        }
        catch
        {
            storage.Dispose();
            throw;
        }
    }

    /// <summary>Writes the state in the format of a snapshot.</summary>
    public void Write(Stream destination)
    {
        using IStateSnapshot snapshot = _state.TakeSnapshot();
        SnapshotContent.Write(snapshot, destination);
    }

    public void Release() => _storage.Dispose();

    public void Dispose() => Release();

    private static void CatchUp(LoadedState loaded, IReplicatedState state)
    {
        using (loaded.Content)
        {
            if (loaded.Content is { } content)
                SnapshotContent.TryRestore(content, state);
        }

        foreach (LogEntry entry in loaded.Durable.Entries)
        {
            if (entry.Kind == EntryKind.Command)
                state.Apply(entry.Index, entry.Command);
        }
    }
}
