using System.Collections.Concurrent;
using System.Diagnostics;
using Catga.Cluster.Telemetry;
using Catga.Telemetry;

namespace DeviceHub.Devices;

/// <summary>Counts the forwarded requests that this node has answered, by name and error code.</summary>
internal sealed class ReceivedRequests : IDisposable
{
    private readonly ConcurrentDictionary<(string Name, string? Error), int> _counts = new();
    private readonly ActivityListener _listener;

    public ReceivedRequests()
    {
        _listener = new()
        {
            ShouldListenTo = static source => source.Name.StartsWith("Catga", StringComparison.Ordinal),
            Sample = static (ref options) =>
                options.Kind == ActivityKind.Server ? ActivitySamplingResult.AllData : ActivitySamplingResult.None,
            ActivityStopped = Add,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    /// <summary>Returns the number of requests with an error code or, without one, of those that have succeeded.</summary>
    public int Count(string name, string? error) => _counts.GetValueOrDefault((name, error));

    public void Dispose() => _listener.Dispose();

    private void Add(Activity activity)
    {
        if (activity.GetTagItem(ClusterTelemetry.RequestName) is string name)
            _counts.AddOrUpdate((name, activity.GetTagItem(CatgaTelemetry.ErrorType) as string), 1, static (_, count) => count + 1);
    }
}
