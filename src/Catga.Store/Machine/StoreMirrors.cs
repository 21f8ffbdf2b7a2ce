using Catga.Store.State;

namespace Catga.Store.Machine;

/// <summary>Passes each new state to the callers of <see cref="IReplicatedStore.MirrorAsync"/>.</summary>
/// <remarks>One lock covers the state and the changed keys, so a batch never has only a part of a commit.</remarks>
internal sealed class StoreMirrors
{
    private readonly Lock _lock = new();
    private readonly List<StoreMirror> _mirrors = [];
    private StoreState _state = StoreState.Empty;

    internal void Add(StoreMirror mirror)
    {
        lock (_lock)
            _mirrors.Add(mirror);
    }

    internal void Remove(StoreMirror mirror)
    {
        lock (_lock)
            _mirrors.Remove(mirror);
    }

    /// <summary>Publishes a state and the changes that have led to it, which are null for a snapshot.</summary>
    internal void Publish(StoreState state, IReadOnlyList<(byte[] Key, byte[]? Value)>? changes)
    {
        lock (_lock)
        {
            _state = state;
            foreach (StoreMirror mirror in _mirrors)
                mirror.Record(changes);
        }
    }

    /// <summary>Returns the changes that a mirror has not received yet.</summary>
    internal List<StoreChange<T>> TakeBatch<T>(StoreMirror mirror, IStoreSerializer serializer)
    {
        StoreState state;
        HashSet<byte[]>? keys;
        lock (_lock)
            (state, keys) = (_state, mirror.TakeChangedKeys());
        return mirror.Compare<T>(state, keys, serializer);
    }
}
