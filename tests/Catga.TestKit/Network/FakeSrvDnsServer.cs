using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Catga.TestKit.Processes;

namespace Catga.TestKit.Network;

/// <summary>
/// A DNS server on a port of this machine. It answers every question with the same SRV records, or with an error.
/// </summary>
public sealed class FakeSrvDnsServer : IDisposable
{
    private const int HeaderBytes = 12;
    private const byte ServerFailure = 2;

    private readonly UdpClient _udp = new(new IPEndPoint(IPAddress.Loopback, 0));
    private volatile int[]? _ports;
    private DnsResolver? _resolver;

    private FakeSrvDnsServer() => _ = AnswerAsync();

    public IPEndPoint Endpoint => (IPEndPoint)_udp.Client.LocalEndPoint!;

    /// <summary>A resolver that asks only this server.</summary>
    public DnsResolver Resolver => _resolver ??= new(new() { Servers = { Endpoint } });

    /// <summary>Starts a server, which answers with an error until it has records.</summary>
    public static FakeSrvDnsServer Start()
    {
        PlatformSkip.SkipOnWindows("The resolver of Windows asks only port 53.");
        return new();
    }

    /// <summary>Sets the records: one for each port of <c>localhost</c>.</summary>
    /// <param name="ports">The ports; null to answer with an error.</param>
    public void Publish(IEnumerable<int>? ports) => _ports = ports?.ToArray();

    public void Dispose()
    {
        _resolver?.Dispose();
        _udp.Dispose();
    }

    private async Task AnswerAsync()
    {
        try
        {
            while (true)
            {
                UdpReceiveResult question = await _udp.ReceiveAsync();
                await _udp.SendAsync(Answer(question.Buffer, _ports), question.RemoteEndPoint);
            }
        }
        catch (Exception exception) when (exception is ObjectDisposedException or SocketException)
        {
            // The test has ended.
        }
    }

    private static byte[] Answer(byte[] message, int[]? ports)
    {
        // The name of the question ends with an empty label; its type and its class follow.
        int questionEnd = Array.IndexOf(message, (byte)0, HeaderBytes) + 5;
        byte[] header =
        [
            message[0], message[1], 0x81, ports is null ? ServerFailure : (byte)0, 0, 1, 0, (byte)(ports?.Length ?? 0), 0, 0, 0, 0,
        ];
        return [.. header, .. message[HeaderBytes..questionEnd], .. (ports ?? []).SelectMany(Record)];
    }

    private static byte[] Record(int port)
    {
        byte[] target = [9, .. Encoding.ASCII.GetBytes("localhost"), 0];
        byte[] portBytes = new byte[2];
        BinaryPrimitives.WriteUInt16BigEndian(portBytes, (ushort)port);

        // The name of the question, type SRV, class IN, no caching, then length, priority, weight, port and target.
        return [0xC0, HeaderBytes, 0, 33, 0, 1, 0, 0, 0, 0, 0, (byte)(6 + target.Length), 0, 0, 0, 0, .. portBytes, .. target];
    }
}
