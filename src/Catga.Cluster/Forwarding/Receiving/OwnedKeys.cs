using System.Collections.Concurrent;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>The keys for which this node accepts commands, by the names of their locks.</summary>
internal sealed class OwnedKeys
{
    private readonly ConcurrentDictionary<string, Ownership> _byResource = new(StringComparer.Ordinal);

    /// <summary>Whether any handler of this node has <c>[ForwardToOwner]</c>.</summary>
    public required bool HaveHandlers { get; init; }

    public Ownership? Find(string resource) =>
        _byResource.TryGetValue(resource, out Ownership? owner) && owner.IsOpen ? owner : null;

    public void Add(Ownership owner) => _byResource[owner.Resource] = owner;

    public void Remove(Ownership owner) => _byResource.TryRemove(KeyValuePair.Create(owner.Resource, owner));
}
