using Catga.Background;
using Catga.Raft.Hosting.Transport;

namespace Catga.Cluster.Leases;

/// <summary>Checks whether a process listens on an address. The OS also accepts for a paused process.</summary>
internal static class AddressProbe
{
    /// <summary>Opens a connection, and closes it.</summary>
    /// <returns>True if the connection was accepted, false if it was refused, and null otherwise.</returns>
    public static async Task<bool?> IsListeningAsync(
        string endpoint, TimeProvider clock, CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(endpoint, UriKind.Absolute, out Uri? address) || address.Port <= 0)
            return null;

        using TimeLimit limit = new(QuickTakeover.PollInterval, clock, cancellationToken);
        try
        {
            // Even a socket's cancellation needs the thread pool, and the next renewal waits for this call.
            return await FailFastTcpConnector.Default.ProbeAsync(address.IdnHost, address.Port, limit.Token)
                .WaitAsync(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (limit.HasPassed)
        {
            return null;
        }
    }
}
