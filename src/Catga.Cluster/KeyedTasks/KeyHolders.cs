using Catga.Cluster.Locks;

namespace Catga.Cluster.KeyedTasks;

/// <summary>
/// Which nodes have one keyed task, and which of them holds which key, as the leader's locks show it.
/// </summary>
/// <remarks>
/// A node holds one lock to show that it has the task, and one for each of its keys. So all nodes see the same members
/// with every engine, and a node without the task is none of them.
/// </remarks>
internal sealed class KeyHolders
{
    private const string NodeKind = "node";
    private const string KeyKind = "key";

    /// <summary>The nodes that take keys. A node that stops has left them before it releases its keys.</summary>
    public SortedSet<string> Nodes { get; } = new(StringComparer.Ordinal);

    /// <summary>The node of each key that is held.</summary>
    public Dictionary<string, string> NodeOfKey { get; } = new(StringComparer.Ordinal);

    public static string LockOfNode(string task, string node) => $"{HolderList.Prefix}{task}/{NodeKind}/{node}";

    public static string LockOfKey(string task, string key) => $"{HolderList.Prefix}{task}/{KeyKind}/{key}";

    /// <summary>Reads the names of locks.</summary>
    /// <returns>The holders by the names of the tasks.</returns>
    public static IReadOnlyDictionary<string, KeyHolders> Read(IEnumerable<LocksOfNode> locksByNode)
    {
        Dictionary<string, KeyHolders> tasks = new(StringComparer.Ordinal);
        foreach ((string node, string[] locks) in locksByNode)
        {
            foreach (string name in locks)
            {
                if (name.Split('/', count: 4) is not [_, var task, var kind and (NodeKind or KeyKind), var rest])
                    continue;
                if (!tasks.TryGetValue(task, out KeyHolders? holders))
                    tasks[task] = holders = new();
                if (kind == NodeKind)
                    holders.Nodes.Add(node);
                else
                    holders.NodeOfKey[rest] = node;
            }
        }

        return tasks;
    }
}

/// <summary>The holders of all keyed tasks at one moment.</summary>
/// <param name="Tasks">The holders by the names of the tasks.</param>
/// <param name="IsInGracePeriod">Whether the leader is new, so that it grants nothing, and can miss some locks.</param>
internal sealed record KeyView(IReadOnlyDictionary<string, KeyHolders> Tasks, bool IsInGracePeriod);
