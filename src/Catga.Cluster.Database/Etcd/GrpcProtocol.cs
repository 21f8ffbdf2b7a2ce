using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Text;

namespace Catga.Cluster.Database.Etcd;

/// <summary>Calls etcd over gRPC. With authentication on, only gRPC accepts a client certificate's name.</summary>
/// <remarks>The numbers of the fields are those of the package <c>etcdserverpb</c>.</remarks>
internal sealed class GrpcProtocol : IEtcdProtocol
{
    // Each message is preceded by a one-byte compression flag and a four-byte length.
    private const int FrameBytes = 5;
    private const int ComparesModRevision = 2;

    public async Task<string> AuthenticateAsync(EtcdCall call, string user, string password)
    {
        ProtoMessage login =
            new ProtoMessage().With(1, Encoding.UTF8.GetBytes(user)).With(2, Encoding.UTF8.GetBytes(password));
        ProtoMessage reply = await PostAsync(call, "Auth/Authenticate", login).ConfigureAwait(false);
        return Encoding.UTF8.GetString(reply.Bytes(2));
    }

    public async Task<RangeReply> ReadAsync(EtcdCall call, RangeRequest range)
    {
        ProtoMessage request = new ProtoMessage().With(1, range.Key).With(2, range.RangeEnd).With(4, range.Revision);
        ProtoMessage reply = await PostAsync(call, "KV/Range", request).ConfigureAwait(false);
        return new(HeaderOf(reply))
        {
            Kvs = [.. reply.Parts(2).Select(pair => new KeyValue(pair.Bytes(1), pair.Bytes(5), pair.Number(3)))],
        };
    }

    public async Task<TransactionReply> ChangeAsync(EtcdCall call, byte[] key, long revision, byte[]? value)
    {
        ProtoMessage comparison = new ProtoMessage().With(2, ComparesModRevision).With(3, key).With(6, revision);
        ProtoMessage change = value is null
            ? new ProtoMessage().With(3, new ProtoMessage().With(1, key))
            : new ProtoMessage().With(2, new ProtoMessage().With(1, key).With(2, value));
        ProtoMessage reply = await PostAsync(call, "KV/Txn", new ProtoMessage().With(1, comparison).With(2, change))
            .ConfigureAwait(false);
        return new(HeaderOf(reply)) { Succeeded = reply.Number(2) != 0 };
    }

    private static ReplyHeader HeaderOf(ProtoMessage reply) => new(ProtoMessage.Parse(reply.Bytes(1)).Number(3));

    private static async Task<ProtoMessage> PostAsync(EtcdCall call, string method, ProtoMessage message)
    {
        byte[] frame = [.. new byte[FrameBytes], .. message.ToArray()];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), frame.Length - FrameBytes);
        using HttpRequestMessage request = new(HttpMethod.Post, new Uri(call.Member, $"/etcdserverpb.{method}"))
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(frame) { Headers = { ContentType = new("application/grpc") } },
        };
        request.Headers.TE.Add(new("trailers"));
        if (call.Token is { Length: > 0 })
            request.Headers.Add("token", call.Token);

        using HttpResponseMessage response = await call.Client.SendAsync(request, call.Cancelled).ConfigureAwait(false);
        byte[] answer = await response.Content.ReadAsByteArrayAsync(call.Cancelled).ConfigureAwait(false);
        if (!int.TryParse(Find(response, "grpc-status"), CultureInfo.InvariantCulture, out int status))
            throw new EtcdException(0, $"Expected a gRPC response, but received HTTP {(int)response.StatusCode}");
        return status == 0 && answer.Length >= FrameBytes
            ? ProtoMessage.Parse(answer[FrameBytes..])
            : throw new EtcdException(status, Uri.UnescapeDataString(Find(response, "grpc-message") ?? "no reason"));
    }

    // A response without a body has its status in the headers instead of the trailers.
    private static string? Find(HttpResponseMessage response, string name) =>
        response.TrailingHeaders.TryGetValues(name, out IEnumerable<string>? values)
        || response.Headers.TryGetValues(name, out values)
            ? values.First()
            : null;
}
