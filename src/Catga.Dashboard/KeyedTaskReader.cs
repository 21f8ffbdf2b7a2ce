using Catga.Cluster;
using Catga.Cluster.KeyedTasks;
using Catga.Dashboard.Queries;

namespace Catga.Dashboard;

/// <summary>Reads which node holds each key of the keyed tasks, and the problems that the nodes report.</summary>
internal static class KeyedTaskReader
{
    /// <summary>Asks the leader for the holders, and the nodes that have such tasks for their problems.</summary>
    /// <returns>Null if no node has such a task, or if that is not known.</returns>
    public static async Task<KeyedTasks?> ReadAsync(
        IBatchedLockClient? locks,
        NodeQueryRunner queries,
        ClusterStatus? status,
        IReadOnlyList<ClusterMember> members,
        CancellationToken cancellationToken)
    {
        if (locks is null || status is null)
            return null;

        CatgaResult<KeyHoldersSnapshot> view = status.LeaderNodeId is null
            ? ClusterErrors.NoLeader()
            : await queries.TryAsync<KeyHoldersSnapshot>(token => new(locks.ReadAsync(token)), cancellationToken)
                .ConfigureAwait(false);
        TaskOnNode[] places =
            view.IsSuccess ? [.. view.Value.Tasks.SelectMany(task => Describe(task.Key, task.Value))] : [];

        // This node can have a problem that has kept it from joining.
        IReadOnlyDictionary<string, string[]> problems = await queries.ReadReportsAsync(
            KeyedTaskHost.Report,
            KeyedTaskJson.Default.StringArray,
            members.Where(member => member.NodeId == status.NodeId || places.Any(place => place.Node == member.NodeId)),
            cancellationToken).ConfigureAwait(false);
        return places.Length == 0 && problems.Count == 0
            ? null
            : new(
                [.. places.OrderBy(place => place.Task, StringComparer.Ordinal)],
                [.. problems.Values.SelectMany(sentences => sentences).Distinct().Order(StringComparer.Ordinal)]);
    }

    private static IEnumerable<TaskOnNode> Describe(string task, KeyHolders holders)
    {
        ILookup<string, string> keys =
            holders.NodeOfKey.ToLookup(each => each.Value, each => each.Key, StringComparer.Ordinal);
        return holders.Nodes.Union(keys.Select(node => node.Key), StringComparer.Ordinal).Order(StringComparer.Ordinal)
            .Select(node => new TaskOnNode(
                task, node, [.. keys[node].Order(StringComparer.Ordinal)], [.. keys[node].Where(holders.IsPaused)]));
    }
}

/// <summary>The tasks that run once for each key.</summary>
/// <param name="Places">The keys of each task on each node.</param>
/// <param name="Problems">The health check messages of all nodes.</param>
internal sealed record KeyedTasks(IReadOnlyList<TaskOnNode> Places, IReadOnlyList<string> Problems);

internal sealed record TaskOnNode(string Task, string Node, IReadOnlyList<string> Keys, IReadOnlyList<string> Paused);
