namespace Catga.Cluster.Leadership;

/// <summary>Divides the host's <see cref="HostOptions.ShutdownTimeout"/>.</summary>
internal static class ShutdownBudget
{
    // A worker without a server reads the leases more often than this.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(1);

    /// <summary>How long the leader's work can continue. The rest is for the hand-over and other services.</summary>
    public static TimeSpan ForLeaderWork(HostOptions? host, TimeSpan elapsed)
    {
        TimeSpan total = host?.ShutdownTimeout is { Ticks: >= 0 } limit && limit < MaxTimeout ? limit : MaxTimeout;
        return TimeSpan.FromTicks(long.Max(0, (total - elapsed - (ForOtherProcesses(host) * 2)).Ticks));
    }

    /// <summary>How long one wait for other processes can take.</summary>
    public static TimeSpan ForOtherProcesses(HostOptions? host) =>
        host?.ShutdownTimeout / 10 is { Ticks: >= 0 } share && share < MaxWait ? share : MaxWait;
}
