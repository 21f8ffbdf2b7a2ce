using System.Net;
using System.Net.Sockets;
using System.Text;
using Catga.Raft.Hosting.Format;
using Catga.Raft.Hosting.Formation;
using Catga.Raft.Hosting.Security;
using Catga.Raft.Hosting.Transport;

namespace Catga.Raft.Tests.Hosting.Fakes;

/// <summary>A manual client for a node, which sends a valid handshake, a partial one, or arbitrary bytes.</summary>
internal sealed class RawPeerClient : IAsyncDisposable
{
    private readonly TcpClient _client;
    private readonly RecordingStream _stream;

    private RawPeerClient(TcpClient client)
    {
        _client = client;
        _stream = new RecordingStream(client.GetStream());
    }

    /// <summary>The status line and headers of the node's response.</summary>
    public string Answer { get; private set; } = "";

    public bool IsUpgraded => Answer.StartsWith("HTTP/1.1 101 ", StringComparison.Ordinal);

    public OpenedStream? Opened { get; private set; }

    /// <summary>All that was written after the request.</summary>
    public byte[] Written => _stream.Written;

    public Stream Stream => _stream;

    /// <summary>Connects and requests a stream.</summary>
    public static async Task<RawPeerClient> AskAsync(TransportTestHost node, string headers = "", string? request = null, string secret = TransportTestHost.Secret)
    {
        TcpClient client = new() { NoDelay = true };
        await client.ConnectAsync(IPAddress.Loopback, node.Port, TestContext.Current.CancellationToken);
        RawPeerClient peer = new(client);
        request ??= $"GET {RaftTransportOptions.Path} HTTP/1.1\r\nHost: localhost\r\nConnection: Upgrade\r\n"
            + $"Upgrade: {RaftTransportOptions.Protocol}\r\n"
            + $"{UpgradeProof.Header}: {UpgradeProof.Make(new SharedSecret(secret))}\r\n{headers}\r\n";
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(request), TestContext.Current.CancellationToken);
        peer.Answer = await peer.ReadHeadAsync();
        return peer;
    }

    /// <summary>Connects, and opens a stream as a peer does.</summary>
    public static async Task<RawPeerClient> MeetAsync(
        TransportTestHost node, string name, string secret = TransportTestHost.Secret, Func<RaftTransportOptions, RaftTransportOptions>? adjust = null)
    {
        RawPeerClient peer = await AskAsync(node);
        RaftTransportOptions options = new() { LocalEndpoint = new Uri("http://127.0.0.1:9") };
        ConnectionNegotiator opening = new(
            adjust?.Invoke(options) ?? options, new SharedSecret(secret), (_, _) => PeerCheckResult.Accepted);
        PeerHello hello = node.Events.Self with { Self = new MemberId(name, 1), Endpoint = options.LocalEndpoint };
        peer.Opened = await opening.DialAsync(node.Address, peer.Stream, hello, TestContext.Current.CancellationToken);
        return peer;
    }

    /// <summary>Seals and sends a message, as a valid peer does.</summary>
    public async Task SayAsync(object message)
    {
        ByteWriter writer = new();
        MessageCodec.Write(writer, message);
        await Opened!.Writer.WriteAsync(FrameKind.Messages, writer.Written, TestContext.Current.CancellationToken);
    }

    public async Task WriteAsync(byte[] bytes)
    {
        try
        {
            await _stream.WriteAsync(bytes, TestContext.Current.CancellationToken);
        }
        catch (IOException)
        {
            // The node has already closed the stream, which is allowed.
        }
    }

    /// <summary>Reads until the node closes the stream.</summary>
    /// <returns>How many bytes came.</returns>
    public async Task<int> ReadToEndAsync()
    {
        byte[] buffer = new byte[4096];
        int total = 0;
        try
        {
            while (await _stream.ReadAsync(buffer, TestContext.Current.CancellationToken) is > 0 and int read)
                total += read;
        }
        catch (IOException)
        {
            // A connection reset also counts as closed.
        }

        return total;
    }

    public ValueTask DisposeAsync()
    {
        Opened?.Dispose();
        _client.Dispose();
        return default;
    }

    private async Task<string> ReadHeadAsync()
    {
        StringBuilder head = new();
        byte[] next = new byte[1];
        NetworkStream stream = _client.GetStream();
        while (!head.ToString().EndsWith("\r\n\r\n", StringComparison.Ordinal)
            && await stream.ReadAsync(next, TestContext.Current.CancellationToken) == 1)
            head.Append((char)next[0]);
        return head.ToString();
    }
}
