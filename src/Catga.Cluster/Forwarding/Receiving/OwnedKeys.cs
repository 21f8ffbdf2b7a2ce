using System.Collections.Concurrent;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>The keys for which this node accepts commands, by the names of their locks.</summary>
internal sealed class OwnedKeys
{
    private readonly ConcurrentDictionary<string, KeyOwnershipSession> _byResource = new(StringComparer.Ordinal);

    /// <summary>Whether any handler of this node has <c>[ForwardToOwner]</c>.</summary>
    public required bool HaveHandlers { get; init; }

    public KeyOwnershipSession? Find(string resource) =>
        _byResource.TryGetValue(resource, out KeyOwnershipSession? owner) && owner.IsOpen ? owner : null;

    public void Add(KeyOwnershipSession owner) => _byResource[owner.Resource] = owner;

    public void Remove(KeyOwnershipSession owner) => _byResource.TryRemove(KeyValuePair.Create(owner.Resource, owner));
}
