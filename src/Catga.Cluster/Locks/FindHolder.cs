using Catga.Cluster.Forwarding;

namespace Catga.Cluster.Locks;

/// <summary>Asks the leader which node holds one lock.</summary>
/// <param name="Resource">The name of the lock.</param>
/// <param name="IsWanted">Whether the asking node is about to take the lock.</param>
[MessageName("catga.locks.holder.v1")]
internal sealed record FindHolder(string Resource, bool IsWanted = false) : IQuery<KeyHolder>, IIdempotentRequest;

/// <summary>The leader's response to <c>FindHolder</c>.</summary>
/// <param name="Node">The name of the node that holds the lock; null if none is known.</param>
/// <param name="IsInGracePeriod">Whether the leader is new, so that it grants nothing, and can miss some locks.</param>
/// <param name="IsWanted">Whether a node is about to take the lock.</param>
internal sealed record KeyHolder(string? Node, bool IsInGracePeriod, bool IsWanted);

/// <summary>Asks the leader which nodes hold many locks.</summary>
[MessageName("catga.locks.find.v1")]
internal sealed record FindHolders(FindHolder[] Queries) : IQuery<KeyHolder[]>, ICarriesMessage, IIdempotentRequest;

/// <summary>Asks the leader which nodes have claimed which keys.</summary>
[MessageName("catga.locks.claims.v1")]
internal sealed record ListClaims : IQuery<ClaimsOfNode[]>, IIdempotentRequest;

/// <summary>The keys of one kind that one node has claimed.</summary>
/// <param name="Name">The name under which the claims are registered.</param>
/// <param name="Node">The name of the node.</param>
/// <param name="Count">The number of keys.</param>
/// <param name="Keys">The first keys in ordinal order.</param>
internal sealed record ClaimsOfNode(string Name, string Node, int Count, string[] Keys)
{
    /// <summary>The names of the locks of claimed keys begin with this.</summary>
    public const string Prefix = "catga.claims/";

    private const int MaxListed = 1_000;

    public static bool IsClaimLock(string resource) => resource.StartsWith(Prefix, StringComparison.Ordinal);

    public static string LockOf(string name, string key) => $"{Prefix}{name}/{key}";

    /// <summary>Groups the locks of claims by name and node.</summary>
    public static ClaimsOfNode[] Of(IEnumerable<HeldLock> locks) =>
    [
        .. from held in locks
           let parts = held.Resource.Split('/', count: 3)
           where parts.Length == 3 && held.NodeId is not null
           group parts[2] by (Name: parts[1], Node: held.NodeId!) into keys
           select new ClaimsOfNode(
               keys.Key.Name, keys.Key.Node, keys.Count(), [.. keys.Order(StringComparer.Ordinal).Take(MaxListed)]),
    ];
}
