using System.Diagnostics.Metrics;
using System.Text.Json;
using System.Text.Json.Serialization;
using Catga.Cluster.Leadership;
using Catga.Cluster.Operations;
using Catga.Cluster.Telemetry;

namespace Catga.Cluster.SingletonTasks;

/// <summary>Reports the singleton tasks that have returned on this leader, in metrics and the dashboard.</summary>
internal sealed class EndedTasks(
    IClusterCoordinator coordinator, OwnLeadershipTracker tracker, NodeReports reports) : IHostedService, IDisposable
{
    /// <summary>The name of the report, which is a JSON array with the names of the tasks.</summary>
    public const string Report = "ended-tasks.v1";

    private readonly Meter _meter = new(ClusterTelemetry.MeterName);

    private string[] Names => [.. tracker.Current?.EndedTasks ?? []];

    public Task StartAsync(CancellationToken cancellationToken)
    {
        reports.Add(Report, () => JsonSerializer.Serialize(Names, EndedTasksJson.Default.StringArray));
        _meter.CreateObservableGauge(
            ClusterTelemetry.EndedTask,
            () => Names.Select(name => new Measurement<long>(
                1,
                KeyValuePair.Create<string, object?>(ClusterTelemetry.Node, coordinator.NodeId),
                KeyValuePair.Create<string, object?>(ClusterTelemetry.TaskName, name))),
            "{task}",
            "Singleton tasks that have returned, so that no node runs them.");
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => _meter.Dispose();
}

[JsonSerializable(typeof(string[]))]
[JsonSerializable(typeof(CompareSingletonTasks))]
[JsonSerializable(typeof(OfferToLead))]
[JsonSerializable(typeof(bool))]
internal sealed partial class EndedTasksJson : JsonSerializerContext;
