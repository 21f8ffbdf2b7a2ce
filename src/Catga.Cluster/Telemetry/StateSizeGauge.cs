using System.Diagnostics.Metrics;
using Catga.Cluster.Engines;

namespace Catga.Cluster.Telemetry;

/// <summary>Reports the size of the folder in which the engine stores the state of this node.</summary>
/// <param name="engine">Provides the name of the node.</param>
/// <param name="findPath">Returns the folder of the node with a given name; null if it has none.</param>
internal sealed class StateSizeGauge(IClusterEngine engine, Func<string, string?> findPath)
    : IHostedService, IDisposable
{
    private static readonly EnumerationOptions AllFiles =
        new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.None };

    private readonly Meter _meter = new(ClusterTelemetry.MeterName);

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _meter.CreateObservableGauge(ClusterTelemetry.StateSize, Measure, "By", "The size of the node's state folder.");
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        Dispose();
        return Task.CompletedTask;
    }

    public void Dispose() => _meter.Dispose();

    private IEnumerable<Measurement<long>> Measure()
    {
        string node = engine.Status.NodeId;
        if (findPath(node) is not { } path)
            return [];

        try
        {
            // A snapshot can delete a file after it was listed, so check that it still exists.
            IEnumerable<FileInfo> files = new DirectoryInfo(path).EnumerateFiles("*", AllFiles);
            long size = files.Sum(file => file.Exists ? file.Length : 0);
            return [new(size, KeyValuePair.Create<string, object?>(ClusterTelemetry.Node, node))];
        }
        catch (IOException)
        {
            return []; // The engine has not created the folder yet, or reports the disk failure itself.
        }
    }
}
