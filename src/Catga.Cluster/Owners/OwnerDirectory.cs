using System.Collections.Concurrent;
using Catga.Background;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Receiving;
using Catga.Cluster.Forwarding.Sending;
using Catga.Cluster.KeyedTasks;
using Catga.Cluster.Locks;

namespace Catga.Cluster.Owners;

/// <summary>Finds the node that holds the lock of a key, and remembers it.</summary>
/// <remarks>An outdated entry is harmless, because a node rejects commands for keys that it does not own.</remarks>
internal sealed class OwnerDirectory(
    IBatchedLockClient locks, OwnedKeys owned, IClusterCoordinator coordinator, TimeProvider clock)
{
    private const int MaxCached = 100_000;

    private readonly ConcurrentDictionary<string, string> _nodeOfResource = new(StringComparer.Ordinal);
    private int _addedCount;

    public IOwnerRoute RouteTo(OwnerRoutingRule rule, string key) => new Route(this, rule, key);

    private ValueTask<FoundOwner> FindAsync(Route route, TimeSpan limit, CancellationToken cancellationToken)
    {
        if (owned.Find(route.Resource) is not null)
            return default;

        // Skip an unresponsive node: a command sent there would have an unknown outcome, although the key has moved.
        return _nodeOfResource.TryGetValue(route.Resource, out string? node)
            && FindMember(node) is { IsHealthy: true } member
            ? new(new FoundOwner(member.Endpoint))
            : AskLeaderAsync(route, limit, cancellationToken);
    }

    private async ValueTask<FoundOwner> AskLeaderAsync(Route route, TimeSpan left, CancellationToken cancellationToken)
    {
        using TimeLimit limit = new(left, clock, cancellationToken);
        CatgaResult<KeyHolder> answer = await locks.FindAsync(new(route.Resource), limit.Token).ConfigureAwait(false);
        if (!answer.TryGetValue(out KeyHolder? holder, out CatgaError? error))
        {
            bool isFinal = error.Code == ClusterErrorCodes.StateLost;
            FoundOwner failed = Refuse(
                isFinal ? error : ClusterErrors.NoLeader($"No leader has named the owner of {route}."), !isFinal);
            failed.Refusal!.IsLate = limit.HasPassed;
            return failed;
        }

        if (holder.Node is not { } node)
            return Refuse(route, holder);
        if (node == coordinator.NodeId)
            return default;
        if (FindMember(node) is not { Endpoint: not RaftClusterConfiguration.NoEndpoint } member)
        {
            return Refuse(
                CatgaError.Unavailable($"{node} owns {route}, but this node knows no address of it."), mayRetry: true);
        }

        // Removed keys leave entries behind, so the cache is cleared when full. Each active key then costs one request.
        if (Interlocked.Increment(ref _addedCount) % MaxCached == 0 && _nodeOfResource.Count > MaxCached)
            _nodeOfResource.Clear();
        _nodeOfResource[route.Resource] = node;
        return new(member.Endpoint);
    }

    private static FoundOwner Refuse(Route route, KeyHolder holder) => route.Rule switch
    {
        { IsClaimed: true } => Refuse(
            ClusterErrors.NoOwner($"No node has claimed {route}."), holder.IsInGracePeriod || holder.IsWanted),
        { FixedKeys: { } keys } when !keys.Contains(route.Key) && !holder.IsInGracePeriod => Refuse(
            ClusterErrors.NoOwner($"No node runs {route}, and AddSingletonTasks does not list it."), mayRetry: false),
        _ => Refuse(ClusterErrors.NoOwner($"No node runs {route}."), mayRetry: true),
    };

    private static FoundOwner Refuse(CatgaError error, bool mayRetry) =>
        new(Endpoint: null, ForwardedCommandResponse.NotExecuted(error, mayRetry));

    private ClusterMember? FindMember(string node) =>
        coordinator.Members.FirstOrDefault(member => member.NodeId == node);

    private sealed class Route(OwnerDirectory directory, OwnerRoutingRule rule, string key) : IOwnerRoute
    {
        public OwnerRoutingRule Rule => rule;

        public string Key => key;

        public string Resource { get; } = rule.LockOf(key);

        public ValueTask<FoundOwner> FindAsync(TimeSpan limit, CancellationToken cancellationToken) =>
            directory.FindAsync(this, limit, cancellationToken);

        public void Forget() => directory._nodeOfResource.TryRemove(Resource, out _);

        public override string ToString() => $"the key '{LogSafeText.Escape(key)}' of {rule.Name}";
    }
}
