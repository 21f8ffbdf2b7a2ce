namespace Catga.Cluster.Leadership;

/// <summary>Limits the waits for other processes at shutdown, so that the application keeps most of its time.</summary>
internal static class ShutdownBudget
{
    // A worker without a server reads the leases more often than this.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);

    public static TimeSpan ForOtherProcesses(HostOptions? host) =>
        host?.ShutdownTimeout / 10 is { Ticks: >= 0 } share && share < MaxWait ? share : MaxWait;
}
