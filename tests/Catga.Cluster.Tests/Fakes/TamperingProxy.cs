using System.Net;
using System.Net.Sockets;
using Catga.TestKit.Waiting;

namespace Catga.Cluster.Tests.Fakes;

/// <summary>A proxy between the follower and the leader that can corrupt responses and break connections.</summary>
internal sealed class TamperingProxy : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly IPEndPoint _leader;
    private readonly List<TcpClient> _connections = [];
    private readonly Task _accepting;
    private volatile bool _changesNext;

    private TamperingProxy(Uri leader)
    {
        _leader = new IPEndPoint(IPAddress.Loopback, leader.Port);
        _listener.Start();
        _accepting = AcceptAsync();
    }

    internal bool HasChanged { get; private set; }

    /// <summary>Starts a proxy, and makes the follower use it as the leader's address.</summary>
    internal static Task<TamperingProxy> BeforeAsync(LeaderFollowerFixture nodes)
    {
        TamperingProxy proxy = new(new Uri(nodes.LeaderEndpoint));
        string endpoint = $"http://127.0.0.1:{((IPEndPoint)proxy._listener.LocalEndpoint).Port}";
        nodes.Follower.Host.Follows(endpoint, LeaderFollowerFixture.Term);
        return Task.FromResult(proxy);
    }

    /// <summary>Flips one bit in the next response that contains a handler's result.</summary>
    internal void ChangeNextAnswer() => _changesNext = true;

    /// <summary>Breaks all connections; new ones may be made.</summary>
    internal void Break()
    {
        lock (_connections)
        {
            foreach (TcpClient connection in _connections)
                connection.Dispose();
            _connections.Clear();
        }
    }

    public async ValueTask DisposeAsync()
    {
        _listener.Dispose();
        await _accepting.InTimeAsync();
        Break();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                TcpClient follower = await _listener.AcceptTcpClientAsync();
                TcpClient leader = new();
                await leader.ConnectAsync(_leader);
                lock (_connections)
                    _connections.AddRange([follower, leader]);
                _ = CopyAsync(follower, leader, isFromLeader: false);
                _ = CopyAsync(leader, follower, isFromLeader: true);
            }
        }
        catch (Exception closed) when (closed is SocketException or InvalidOperationException)
        {
            // The test is over. The listener can have closed while the proxy was connecting to the leader.
        }
    }

    private async Task CopyAsync(TcpClient from, TcpClient to, bool isFromLeader)
    {
        byte[] buffer = new byte[64 * 1024];
        try
        {
            while (await from.GetStream().ReadAsync(buffer) is > 0 and var count)
            {
                int place = buffer.AsSpan(0, count).IndexOf("ordered"u8);
                if (isFromLeader && _changesNext && place >= 0)
                {
                    _changesNext = false;
                    buffer[place] ^= 1;
                    HasChanged = true;
                }

                await to.GetStream().WriteAsync(buffer.AsMemory(0, count));
            }
        }
        catch (Exception broken) when (broken is IOException or ObjectDisposedException or InvalidOperationException)
        {
            // One side has disconnected. The code below disconnects the other.
        }

        from.Dispose();
        to.Dispose();
    }
}
