using System.Net;
using System.Net.Sockets;

namespace Catga.TestKit.Network;

/// <summary>Chooses ports for nodes that a test starts, stops and starts again.</summary>
/// <remarks>
/// Each test process has a range of its own, so no other process takes the port of a node that is stopped. The system
/// uses none of these ports for outgoing connections.
/// </remarks>
public static class FreePorts
{
    private const int First = 12_000;
    private const int RangeSize = 500;
    private const int Ranges = 40;

    private static readonly Lock Sync = new();
    private static readonly (TcpListener Claim, int First) Own = TakeRange();
    private static int _next;

    /// <summary>Chooses ports that nobody listens on. They follow each other if none between them is in use.</summary>
    public static IReadOnlyList<int> Choose(int count)
    {
        List<int> chosen = [];
        lock (Sync)
        {
            while (chosen.Count < count)
            {
                int port = Own.First + 1 + (_next++ % (RangeSize - 1));
                using TcpListener? free = TryListen(port);
                if (free is not null)
                    chosen.Add(port);
            }
        }

        return chosen;
    }

    // A process claims a range by listening on its first port. Unlike a lock file, that works for all users alike.
    private static (TcpListener Claim, int First) TakeRange()
    {
        for (int first = First + ((Ranges - 1) * RangeSize); first >= First; first -= RangeSize)
        {
            if (TryListen(first) is { } claim)
                return (claim, first);
        }

        throw new InvalidOperationException($"All {Ranges} ranges of ports are in use by other test processes.");
    }

    private static TcpListener? TryListen(int port)
    {
        TcpListener listener = new(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException)
        {
            listener.Dispose();
            return null;
        }
    }
}
