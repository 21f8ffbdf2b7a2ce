using System.Buffers.Binary;
using System.Net;

namespace Catga.Raft.Load.Http;

/// <summary>Calls etcd's Put through gRPC. All writers share one HTTP/2 connection, as with etcd's client.</summary>
internal sealed class EtcdWriter(HttpClient http, Uri leader, int bytes) : IWriter
{
    private readonly Uri _method = new(leader, "/etcdserverpb.KV/Put");
    private readonly byte[] _frame = CreateFrame(bytes);

    public async ValueTask<bool> WriteAsync(CancellationToken cancellationToken)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, _method)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(_frame) { Headers = { ContentType = new("application/grpc") } },
        };
        using HttpResponseMessage response = await http.SendAsync(request, cancellationToken);
        return response.TrailingHeaders.TryGetValues("grpc-status", out IEnumerable<string>? status)
            && status.Single() == "0";
    }

    public void Dispose()
    {
        // The cluster owns the connection.
    }

    // A frame has a flag and a length. Its PutRequest has the key in field 1, and the value in field 2.
    private static byte[] CreateFrame(int bytes)
    {
        const int HeaderBytes = 5;
        using MemoryStream stream = new();
        using BinaryWriter writer = new(stream);
        writer.Write((byte[])[.. new byte[HeaderBytes], 0x0A, 4, .. "load"u8, 0x12]);
        writer.Write7BitEncodedInt(bytes);
        writer.Write(new byte[bytes]);
        byte[] frame = stream.ToArray();
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), frame.Length - HeaderBytes);
        return frame;
    }
}
