using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Catga.TestKit.Waiting;

namespace Catga.TestKit.Network;

/// <summary>A TCP proxy on the loopback address that limits the bandwidth of each connection, and adds a delay.</summary>
public sealed class ThrottlingTcpProxy : IDisposable
{
    // A link that was idle for a moment can make up for a timer that fired late.
    private static readonly TimeSpan Burst = TimeSpan.FromMilliseconds(30);

    private readonly TcpListener _listener = new(IPAddress.Loopback, port: 0);
    private readonly long _start = Stopwatch.GetTimestamp();
    private long _bytes;

    public ThrottlingTcpProxy(int targetPort)
        : this(new IPEndPoint(IPAddress.Loopback, targetPort))
    {
    }

    public ThrottlingTcpProxy(EndPoint target)
    {
        _listener.Start();
        Address = new Uri($"http://{_listener.LocalEndpoint}");
        _ = AcceptAsync(target);
    }

    public Uri Address { get; }

    /// <summary>The bandwidth in each direction.</summary>
    public double BytesPerSecond { get; set; } = double.PositiveInfinity;

    /// <summary>The delay in each direction.</summary>
    public TimeSpan Delay { get; set; }

    /// <summary>The bytes that have passed in both directions.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    private TimeSpan Now => Stopwatch.GetElapsedTime(_start);

    public void Dispose() => _listener.Dispose();

    private async Task AcceptAsync(EndPoint target)
    {
        while (true)
            _ = ServeAsync(await _listener.AcceptSocketAsync(), target);
    }

    private async Task ServeAsync(Socket accepted, EndPoint target)
    {
        using Socket client = accepted;
        using Socket server = new(target.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
        client.NoDelay = true;
        if (target is IPEndPoint)
            server.NoDelay = true;
        await server.ConnectAsync(target);
        await Task.WhenAny(PassAsync(client, server), PassAsync(server, client));
    }

    private async Task PassAsync(Socket from, Socket to)
    {
        var wire = Channel.CreateUnbounded<(byte[] Bytes, TimeSpan ArrivesAt)>();
        _ = ReadAsync(from, wire.Writer);
        await foreach ((byte[] bytes, TimeSpan arrivesAt) in wire.Reader.ReadAllAsync())
        {
            await WaitUntilAsync(arrivesAt);
            await to.SendAsync(bytes);
        }
    }

    private async Task ReadAsync(Socket from, ChannelWriter<(byte[] Bytes, TimeSpan ArrivesAt)> wire)
    {
        try
        {
            byte[] buffer = new byte[8192];
            TimeSpan freeAt = TimeSpan.Zero;
            while (await from.ReceiveAsync(buffer) is > 0 and int count)
            {
                Interlocked.Add(ref _bytes, count);
                freeAt = (freeAt > Now - Burst ? freeAt : Now - Burst) + TimeSpan.FromSeconds(count / BytesPerSecond);
                await WaitUntilAsync(freeAt);
                wire.TryWrite((buffer[..count], Now + Delay));
            }
        }
        finally
        {
            wire.Complete();
        }
    }

    private Task WaitUntilAsync(TimeSpan time) =>
        time - Now is { TotalMilliseconds: >= 1 } wait ? Poll.LastAsync(wait) : Task.CompletedTask;
}
