using System.Collections.Concurrent;
using System.Text.Json;
using Catga.Cluster;
using Catga.Cluster.Operations;
using Catga.Dashboard.Queries;

namespace Catga.Dashboard.Lists;

/// <summary>The bulk actions that are in progress, or have just ended. Every open page shows them.</summary>
internal sealed class BulkActions
{
    private const string Report = "dashboard.bulk-actions.v1";

    private static readonly TimeSpan ShownAfterEnd = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<Guid, BulkAction> _actions = new();
    private readonly NodeQueryRunner _queries;
    private readonly TimeProvider _clock;

    public BulkActions(NodeReports reports, NodeQueryRunner queries, TimeProvider clock)
    {
        _queries = queries;
        _clock = clock;
        reports.Add(Report, () => JsonSerializer.Serialize(ReadOwn(), ListJson.Default.BulkActionArray));
    }

    /// <summary>Performs an action, which reports how many items it has changed so far.</summary>
    public async Task<CatgaResult<int>> RunAsync(BulkAction action, Func<Action<int>, Task<CatgaResult<int>>> change)
    {
        _ = ReadOwn();
        _actions[action.Id] = action;
        CatgaResult<int> result = await change(changed => _actions[action.Id] = action with { Changed = changed })
            .ConfigureAwait(false);
        _actions[action.Id] = action with
        {
            Changed = result.IsSuccess ? result.Value : _actions[action.Id].Changed,
            EndedAt = _clock.GetUtcNow(),
            Failure = result.Error?.Message,
        };
        return result;
    }

    /// <summary>Reads the actions of this process, and of the other nodes of its cluster.</summary>
    public async Task<BulkAction[]> ReadAsync(IEnumerable<ClusterMember> nodes, CancellationToken cancellationToken)
    {
        IReadOnlyDictionary<string, BulkAction[]> reports = await _queries.ReadReportsAsync(
            Report, ListJson.Default.BulkActionArray, nodes, cancellationToken).ConfigureAwait(false);
        IEnumerable<BulkAction> all = ReadOwn().Concat(reports.Values.SelectMany(each => each));
        return [.. all.DistinctBy(each => each.Id).OrderBy(each => each.Id)];
    }

    private BulkAction[] ReadOwn()
    {
        foreach (BulkAction old in _actions.Values.Where(each => _clock.GetUtcNow() - each.EndedAt > ShownAfterEnd))
            _actions.TryRemove(old.Id, out _);
        return [.. _actions.Values];
    }
}

/// <summary>An action on all items of a list that a search finds. The search has the parameters of the URL.</summary>
internal sealed record BulkAction(Guid Id, string View, OperatorAction Act, Dictionary<string, string> Search)
{
    public int Changed { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>Why the action has ended early; null if it has not.</summary>
    public string? Failure { get; init; }
}
