using System.Collections.Concurrent;
using System.Text.Json;
using Catga.Cluster.Leadership;
using Catga.Cluster.Operations;
using Catga.Raft.Hosting.Runtime;

namespace Catga.Cluster.SingletonTasks;

/// <summary>Remembers which singleton tasks of other processes this leader lacks, for the dashboard.</summary>
/// <remarks>A process repeats its report while a task is missing, so the report of an ended one expires.</remarks>
[Lifetime(ServiceLifetime.Singleton)]
internal sealed class UnrunTasks : IRequestHandler<CompareSingletonTasks, string[]>
{
    /// <summary>The name of the report, which is a JSON array with the names of the tasks.</summary>
    public const string Report = "unrun-tasks.v1";

    public static readonly TimeSpan ReportInterval = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, long> _reportedAt = new(StringComparer.Ordinal);
    private readonly SingletonTaskNames _own;

    public UnrunTasks(SingletonTaskNames own, NodeReports reports)
    {
        _own = own;
        reports.Add(Report, () => JsonSerializer.Serialize(FindCurrent(), EndedTasksJson.Default.StringArray));
    }

    public ValueTask<CatgaResult<string[]>> HandleAsync(
        CompareSingletonTasks request, CancellationToken cancellationToken)
    {
        string[] missing = [.. request.Names.Except(_own.All, StringComparer.Ordinal)];
        foreach (string name in missing)
            _reportedAt[name] = BootClock.Best.GetTimestamp();
        return new(missing);
    }

    private string[] FindCurrent() =>
    [
        .. _reportedAt.Where(each => BootClock.Best.GetElapsedTime(each.Value) < ReportInterval * 3)
            .Select(each => each.Key).Except(_own.All, StringComparer.Ordinal).Order(StringComparer.Ordinal),
    ];
}

/// <summary>Tells the leader a node's singleton tasks. The response lists those that the leader lacks.</summary>
[MessageName("catga.background.singleton_tasks.v1")]
internal sealed record CompareSingletonTasks(string[] Names) : IQuery<string[]>;
