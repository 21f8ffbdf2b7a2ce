using System.Net;
using System.Net.Sockets;
using Catga.TestKit.Waiting;

namespace Catga.TestKit.Network;

/// <summary>A DNS server inside a <see cref="NetworkNamespaceTestbed"/>, for names that start with <c>node0</c> to <c>node9</c>.</summary>
/// <remarks>It keeps the nodes' first addresses, so its answer for a node that has moved is stale.</remarks>
public sealed class StaleRecordDnsServer : IDisposable
{
    private const int HeaderBytes = 12;

    private readonly Socket _socket;
    private readonly IPAddress[] _nodes;

    internal StaleRecordDnsServer(Socket socket, IPAddress[] nodes)
    {
        (_socket, _nodes) = (socket, nodes);
        socket.Bind(new IPEndPoint(Address, 53));
        _ = ListenAsync();
    }

    public static IPAddress Address { get; } = new([10, 217, 0, 254]);

    public TimeSpan Delay { get; set; }

    public bool IsSilent { get; set; }

    public void Dispose() => _socket.Dispose();

    private async Task ListenAsync()
    {
        try
        {
            byte[] buffer = new byte[512];
            SocketReceiveFromResult question = await _socket.ReceiveFromAsync(buffer, new IPEndPoint(IPAddress.Any, 0));
            _ = ListenAsync();
            if (Delay > TimeSpan.Zero)
                await Poll.LastAsync(Delay);
            if (!IsSilent)
                await _socket.SendToAsync(Answer(buffer), question.RemoteEndPoint);
        }
        catch (Exception exception) when (exception is ObjectDisposedException or SocketException or OperationCanceledException)
        {
            // The test has ended.
        }
    }

    private byte[] Answer(byte[] message)
    {
        // The name of the question ends with an empty label. Its type, which is 1 for IPv4, and its class follow.
        int nameEnd = Array.IndexOf(message, (byte)0, HeaderBytes);
        bool isKnown = message.AsSpan(HeaderBytes + 1).StartsWith("node"u8) && message[nameEnd + 2] == 1;
        byte[] record = isKnown
            ? [0xC0, HeaderBytes, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4, .. _nodes[message[HeaderBytes + 5] - '0'].GetAddressBytes()]
            : [];
        return [message[0], message[1], 0x81, 0x80, 0, 1, 0, Convert.ToByte(isKnown), 0, 0, 0, 0, .. message[HeaderBytes..(nameEnd + 5)], .. record];
    }
}
