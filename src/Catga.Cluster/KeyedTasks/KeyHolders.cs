using System.Globalization;
using Catga.Cluster.Locks;

namespace Catga.Cluster.KeyedTasks;

/// <summary>
/// Which nodes have one keyed task, and which of them holds which key, as the leader's locks show it.
/// </summary>
/// <remarks>
/// A node holds one lock to show that it has the task, and one for each of its keys. So all nodes see the same members
/// with every engine, and a node without the task is not a member. Further locks are the node's
/// <see cref="PlacementHint"/>s.
/// </remarks>
internal sealed class KeyHolders
{
    /// <summary>The key of a placement hint that describes its node instead of one key.</summary>
    public const string NoKey = "";

    private const string NodeKind = "node";
    private const string KeyKind = "key";

    private readonly Dictionary<(PlacementHint Hint, string Key), SortedSet<string>> _hints = [];

    /// <summary>The nodes that take keys. A stopping node leaves this set before it releases its keys.</summary>
    public SortedSet<string> Nodes { get; } = new(StringComparer.Ordinal);

    /// <summary>The node of each key that is held.</summary>
    public Dictionary<string, string> NodeOfKey { get; } = new(StringComparer.Ordinal);

    public int FailureCount =>
        _hints.Where(each => each.Key.Hint == PlacementHint.Failed).Sum(each => each.Value.Count);

    public IEnumerable<string> PausedKeys => KeysWith(PlacementHint.Paused);

    public static string LockOfNode(string task, string node) => $"{HolderList.Prefix}{task}/{NodeKind}/{node}";

    public static string LockOfKey(string task, string key) => $"{HolderList.Prefix}{task}/{KeyKind}/{key}";

    // The node is part of the name, because several can publish a hint for a key. Its name may contain a slash.
    public static string LockOfHint(string task, PlacementHint hint, string node, string key) =>
        string.Create(
            CultureInfo.InvariantCulture, $"{HolderList.Prefix}{task}/{hint}/{KeyAssignmentPlan.Hash(node):x}/{key}");

    /// <summary>Finds the holders by parsing the names of the locks.</summary>
    /// <returns>The holders by the names of the tasks.</returns>
    public static IReadOnlyDictionary<string, KeyHolders> Read(IEnumerable<LocksOfNode> locksByNode)
    {
        Dictionary<string, KeyHolders> tasks = new(StringComparer.Ordinal);
        foreach ((string node, string[] locks) in locksByNode)
        {
            foreach (string name in locks)
            {
                if (name.Split('/', count: 4) is not [_, var task, var kind, var rest])
                    continue;
                if (!tasks.TryGetValue(task, out KeyHolders? holders))
                    tasks[task] = holders = new();
                holders.Add(node, kind, rest);
            }
        }

        return tasks;
    }

    public bool HasHint(PlacementHint hint, string key, string node) =>
        _hints.GetValueOrDefault((hint, key))?.Contains(node) == true;

    public bool IsPaused(string key) => _hints.ContainsKey((PlacementHint.Paused, key));

    public bool HasFailed(string key) => _hints.ContainsKey((PlacementHint.Failed, key));

    public bool FailsEverywhere(string key) =>
        HasFailed(key) && Nodes.All(node => HasHint(PlacementHint.Failed, key, node));

    /// <summary>Returns the node that has requested a move of the key to itself; null if none has.</summary>
    public string? FindMoveTarget(string key) =>
        _hints.GetValueOrDefault((PlacementHint.Claimed, key))?.FirstOrDefault(Nodes.Contains);

    /// <summary>
    /// Returns the nodes that can get more keys. A node is excluded if it has lost all its keys to failures that other
    /// nodes may not have.
    /// </summary>
    public string[] FindWorkingNodes()
    {
        HashSet<string> broken =
        [
            .. KeysWith(PlacementHint.Failed).Where(key => !FailsEverywhere(key))
                .SelectMany(key => _hints[(PlacementHint.Failed, key)]),
        ];
        if (broken.Count > 0)
        {
            broken.ExceptWith(
                NodeOfKey.Where(each => !HasHint(PlacementHint.Failed, each.Key, each.Value))
                    .Select(each => each.Value));
        }

        return Nodes.IsSubsetOf(broken) ? [.. Nodes] : [.. Nodes.Except(broken, StringComparer.Ordinal)];
    }

    private IEnumerable<string> KeysWith(PlacementHint hint) =>
        _hints.Keys.Where(each => each.Hint == hint).Select(each => each.Key);

    private void Add(string node, string kind, string rest)
    {
        if (kind == NodeKind)
        {
            Nodes.Add(node);
        }
        else if (kind == KeyKind)
        {
            NodeOfKey[rest] = node;
        }
        else if (Enum.TryParse(kind, out PlacementHint hint) && rest.Split('/', count: 2) is [_, var key])
        {
            if (!_hints.TryGetValue((hint, key), out SortedSet<string>? nodes))
                _hints[(hint, key)] = nodes = new(StringComparer.Ordinal);
            nodes.Add(node);
        }
    }
}

/// <summary>A placement hint that a node publishes for a key. The member names are part of lock names.</summary>
internal enum PlacementHint
{
    /// <summary>The key's task has kept failing on this node.</summary>
    Failed,

    /// <summary>This node has requested the key, and keeps it when keys are rebalanced.</summary>
    Claimed,

    /// <summary>This node holds the key, but does not run its task.</summary>
    Paused,

    /// <summary>Keys keep failing on this node, and more may follow. Other nodes give up no keys for it.</summary>
    MoreMayFail,
}

/// <summary>The holders of all keyed tasks at one moment.</summary>
/// <param name="Tasks">The holders by the names of the tasks.</param>
/// <param name="IsInGracePeriod">Whether the leader is new, so that it grants nothing, and can miss some locks.</param>
internal sealed record KeyHoldersSnapshot(IReadOnlyDictionary<string, KeyHolders> Tasks, bool IsInGracePeriod);
