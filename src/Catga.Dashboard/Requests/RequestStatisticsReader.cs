using Catga.Cluster;
using Catga.Dashboard.Queries;

namespace Catga.Dashboard.Requests;

/// <summary>Aggregates the request statistics of all nodes, for one open page.</summary>
internal sealed class RequestStatisticsReader(NodeQueryRunner queries, TimeProvider clock)
{
    private const int MaxFailures = 5;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    private readonly Dictionary<string, TrafficReport> _previousReports = new(StringComparer.Ordinal);

    // A node's counts remain valid after it stops responding.
    private readonly Dictionary<string, IReadOnlyList<RequestFigures>> _figures = new(StringComparer.Ordinal);
    private long _trafficAt = clock.GetTimestamp();
    private long? _namesAt;

    /// <summary>Reads the requests of all nodes since the last call.</summary>
    /// <returns>All requests, and those that were forwarded to the leader.</returns>
    public async Task<(RequestRateAndLatency All, RequestRateAndLatency Forwarded)> ReadTrafficAsync(
        IReadOnlyList<ClusterMember> members, CancellationToken cancellationToken)
    {
        IReadOnlyDictionary<string, TrafficReport> reports = await queries.ReadReportsAsync(
            TrafficReport.Name, RequestReportJson.Default.TrafficReport, members, cancellationToken)
            .ConfigureAwait(false);
        double seconds = double.Max(0.001, clock.GetElapsedTime(_trafficAt).TotalSeconds);
        _trafficAt = clock.GetTimestamp();

        Durations all = new();
        Durations forwarded = new();
        foreach ((string node, TrafficReport now) in reports)
        {
            if (_previousReports.TryGetValue(node, out TrafficReport? before))
            {
                all.AddNew(now.All, before.All);
                forwarded.AddNew(now.Forwarded, before.Forwarded);
            }

            _previousReports[node] = now;
        }

        return (RequestRateAndLatency.Of(all, seconds), RequestRateAndLatency.Of(forwarded, seconds));
    }

    /// <summary>Reads the requests of the last hour by their names. They change slowly.</summary>
    /// <returns>The requests in the order of their names; null if they were read a short time ago.</returns>
    public async Task<IReadOnlyList<RequestStatisticsByName>?> ReadNamesAsync(
        IReadOnlyList<ClusterMember> members, CancellationToken cancellationToken)
    {
        if (_namesAt is { } last && clock.GetElapsedTime(last) < Interval)
            return null;
        _namesAt = clock.GetTimestamp();
        IReadOnlyDictionary<string, IReadOnlyList<RequestFigures>> reports = await queries.ReadReportsAsync(
            RequestFigures.ReportName, RequestReportJson.Default.IReadOnlyListRequestFigures, members,
            cancellationToken).ConfigureAwait(false);
        foreach ((string node, IReadOnlyList<RequestFigures> figures) in reports)
            _figures[node] = figures;
        return
        [
            .. _figures
                .SelectMany(report => report.Value.Select(figures => (Node: report.Key, Figures: figures)))
                .GroupBy(each => each.Figures.Name, StringComparer.Ordinal)
                .OrderBy(group => group.Key, StringComparer.Ordinal)
                .Select(Combine),
        ];
    }

    private static RequestStatisticsByName Combine(IGrouping<string, (string Node, RequestFigures Figures)> nodes)
    {
        Durations durations = new();
        foreach ((_, RequestFigures figures) in nodes)
            durations.Add(figures.Durations);
        return new RequestStatisticsByName(
            nodes.Key,
            durations.Count,
            nodes.Sum(node => node.Figures.Failed),
            durations.FindMilliseconds(0.5),
            durations.FindMilliseconds(0.99),
            [
                .. nodes.SelectMany(node => node.Figures.Failures.Select(
                        failure => new RequestError(failure.At, node.Node, failure.Code, failure.Message)))
                    .OrderByDescending(failure => failure.At)
                    .Take(MaxFailures),
            ]);
    }
}
