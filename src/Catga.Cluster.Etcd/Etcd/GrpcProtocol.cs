using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Wire = Etcdserverpb;

namespace Catga.Cluster.Database.Etcd;

/// <summary>Calls etcd over gRPC. With authentication on, only gRPC accepts a client certificate's name.</summary>
internal sealed class GrpcProtocol : IEtcdProtocol
{
    public async Task<string> AuthenticateAsync(EtcdCall call, string user, string password) => (await AskAsync(
        call,
        (channel, options) =>
            new Auth.AuthClient(channel).AuthenticateAsync(new() { Name = user, Password = password }, options))
        .ConfigureAwait(false)).Token;

    public async Task<RangeReply> ReadAsync(EtcdCall call, RangeRequest range)
    {
        Wire.RangeRequest request = new()
        {
            Key = ByteString.CopyFrom(range.Key),
            RangeEnd = ByteString.CopyFrom(range.RangeEnd),
            Revision = range.Revision,
        };
        RangeResponse reply =
            await AskAsync(call, (channel, options) => new KV.KVClient(channel).RangeAsync(request, options))
                .ConfigureAwait(false);
        return new(new(reply.Header.Revision))
        {
            Kvs = [.. reply.Kvs.Select(pair => new KeyValue([.. pair.Key], [.. pair.Value], pair.ModRevision))],
        };
    }

    public async Task<TransactionReply> ChangeAsync(EtcdCall call, byte[] key, long revision, byte[]? value)
    {
        var name = ByteString.CopyFrom(key);
        RequestOp change = value is null
            ? new() { RequestDeleteRange = new() { Key = name } }
            : new() { RequestPut = new() { Key = name, Value = ByteString.CopyFrom(value) } };
        TxnRequest request = new()
        {
            Compare = { new Compare { Target = Compare.Types.CompareTarget.Mod, Key = name, ModRevision = revision } },
            Success = { change },
        };
        TxnResponse reply =
            await AskAsync(call, (channel, options) => new KV.KVClient(channel).TxnAsync(request, options))
                .ConfigureAwait(false);
        return new(new(reply.Header.Revision)) { Succeeded = reply.Succeeded };
    }

    private static async Task<T> AskAsync<T>(EtcdCall call, Func<GrpcChannel, CallOptions, AsyncUnaryCall<T>> ask)
    {
        using var channel = GrpcChannel.ForAddress(
            call.Member, new() { HttpClient = call.Client, ThrowOperationCanceledOnCancellation = true });
        Metadata? headers = call.Token is { Length: > 0 } ? new() { { "token", call.Token } } : null;
        try
        {
            using AsyncUnaryCall<T> reply = ask(channel, new(headers, cancellationToken: call.Cancelled));
            return await reply.ConfigureAwait(false);
        }
        catch (RpcException failure)
        {
            throw new EtcdException(
                (int)failure.StatusCode,
                failure.Status.DebugException?.GetBaseException().Message ?? failure.Status.Detail);
        }
    }
}
