using System.Collections.Concurrent;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>The keys for which this node accepts commands, by the names of their locks.</summary>
internal sealed class OwnedKeys
{
    private readonly ConcurrentDictionary<string, KeyOwnershipSession> _sessions = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Func<ForwardedCommandResponse?>> _refusals =
        new(StringComparer.Ordinal);
    private readonly AsyncLocal<(string Resource, Func<KeyedTaskTransition> Read)?> _caller = new();

    /// <summary>Whether any handler of this node has <c>[ForwardToOwner]</c>.</summary>
    public required bool HaveHandlers { get; init; }

    public KeyOwnershipSession? Find(string resource) =>
        _sessions.TryGetValue(resource, out KeyOwnershipSession? owner) && owner.IsOpen ? owner : null;

    public void Add(KeyOwnershipSession owner) => _sessions[owner.Resource] = owner;

    public void Remove(KeyOwnershipSession owner) => _sessions.TryRemove(KeyValuePair.Create(owner.Resource, owner));

    /// <summary>Says why this node rejects the commands for a key that it holds; null if no reason is known.</summary>
    public ForwardedCommandResponse? FindRefusal(string resource) => _refusals.GetValueOrDefault(resource)?.Invoke();

    public void AddRefusal(string resource, Func<ForwardedCommandResponse?> find) => _refusals[resource] = find;

    public void RemoveRefusal(string resource) => _refusals.TryRemove(resource, out _);

    /// <summary>Marks the calling method, and everything that it starts, as the code of a key's task.</summary>
    public void MarkCaller(string resource, Func<KeyedTaskTransition> read) => _caller.Value = (resource, read);

    /// <summary>Returns the transition of a key that waits for the caller.</summary>
    public KeyedTaskTransition FindTransitionOfCaller(string resource) =>
        _caller.Value is { } caller && caller.Resource == resource ? caller.Read() : KeyedTaskTransition.None;
}

/// <summary>A phase in which a task holds its key, but no node accepts commands for it.</summary>
internal enum KeyedTaskTransition
{
    None,
    Loading,
    Stopping,
}
