using System.Net.Sockets;
using Catga.Background;

namespace Catga.Cluster.Database.Leases;

/// <summary>Finds out whether a process listens on an address. The system also answers for a paused process.</summary>
internal static class AddressProbe
{
    /// <summary>Opens a connection, and closes it.</summary>
    /// <returns>True if it was accepted, false if it was refused, and null if the answer says neither.</returns>
    public static async Task<bool?> IsListeningAsync(
        string endpoint, TimeProvider clock, CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(endpoint, UriKind.Absolute, out Uri? address) || address.Port <= 0)
            return null;

        using TimeLimit limit = new(QuickTakeover.Turn, clock, cancellationToken);
        using Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            // The socket reports even its cancellation through the thread pool, and the next renewal waits for this.
            await socket.ConnectAsync(address.IdnHost, address.Port, limit.Token).AsTask().WaitAsync(limit.Token)
                .ConfigureAwait(false);
            return true;
        }
        catch (SocketException failure)
        {
            return failure.SocketErrorCode == SocketError.ConnectionRefused ? false : null;
        }
        catch (OperationCanceledException) when (limit.HasPassed)
        {
            return null;
        }
    }
}
