using Etcdserverpb;
using Grpc.Core;
using Grpc.Net.Client;

namespace Catga.Cluster.Database.Etcd;

/// <summary>Sends each request, with the user's token, to the first etcd member that responds.</summary>
/// <remarks>The caller makes one call at a time.</remarks>
/// <param name="createClient">Creates a client whose base address is that of the first member.</param>
/// <param name="others">The addresses of the other members.</param>
/// <param name="options">The user and the password.</param>
internal sealed class EtcdClient(Func<HttpClient> createClient, IReadOnlyList<Uri> others, EtcdOptions options)
{
    private int _member;
    private string? _token;

    private delegate AsyncUnaryCall<T> Request<T>(KV.KVClient keys, CallOptions call);

    /// <summary>Reads a range of keys.</summary>
    /// <returns>Null if etcd no longer has the requested revision.</returns>
    public Task<RangeResponse?> ReadAsync(RangeRequest range, CancellationToken cancellationToken) =>
        AskAnyAsync((keys, call) => keys.RangeAsync(range, call), cancellationToken);

    /// <summary>Runs a transaction.</summary>
    /// <remarks>If a member applied the change but did not respond, the next member reports a failure.</remarks>
    public async Task<TxnResponse> ChangeAsync(TxnRequest change, CancellationToken cancellationToken) =>
        (await AskAnyAsync((keys, call) => keys.TxnAsync(change, call), cancellationToken).ConfigureAwait(false))!;

    /// <summary>Discards the values that were replaced or deleted before a revision.</summary>
    public Task CompactAsync(long revision, CancellationToken cancellationToken) =>
        AskAnyAsync((keys, call) => keys.CompactAsync(new() { Revision = revision }, call), cancellationToken);

    private async Task<T?> AskAnyAsync<T>(Request<T> request, CancellationToken cancellationToken)
        where T : class
    {
        using HttpClient client = createClient();
        Uri[] members = [client.BaseAddress!, .. others];
        string[] reasons = new string[members.Length];
        for (int attempt = 0; attempt < members.Length; attempt++)
        {
            // Advance first, so that the next call tries another member even if this one hangs until canceled.
            int asked = _member;
            _member = (asked + 1) % members.Length;
            using var channel = GrpcChannel.ForAddress(
                members[asked], new() { HttpClient = client, ThrowOperationCanceledOnCancellation = true });
            try
            {
                T reply = await AskAsync(request, channel, cancellationToken).ConfigureAwait(false);
                _member = asked;
                return reply;
            }
            catch (RpcException refusal) when (refusal.StatusCode == StatusCode.OutOfRange)
            {
                _member = asked;
                return null;
            }
            catch (RpcException failure)
            {
                // Some versions of etcd close the connection instead of refusing a token.
                _token = null;
                string reason = failure.Status.DebugException?.GetBaseException().Message ?? failure.Status.Detail;
                reasons[asked] = $"{members[asked].Authority}: {reason.TrimEnd('.')}";
            }
        }

        throw new IOException($"No etcd member accepted the request. {string.Join("; ", reasons)}.");
    }

    private async Task<T> AskAsync<T>(Request<T> request, GrpcChannel channel, CancellationToken cancellationToken)
    {
        if (options is not { User: { } user, Password: { } password })
            return await SendAsync().ConfigureAwait(false);

        try
        {
            if (_token is not null)
                return await SendAsync().ConfigureAwait(false);
        }
        catch (RpcException refusal)
            when (refusal.StatusCode is StatusCode.InvalidArgument or StatusCode.Unauthenticated)
        {
            // The token has expired, etcd has restarted, or its users have changed.
        }

        try
        {
            using AsyncUnaryCall<AuthenticateResponse> login = new Auth.AuthClient(channel)
                .AuthenticateAsync(new() { Name = user, Password = password }, cancellationToken: cancellationToken);
            _token = (await login.ConfigureAwait(false)).Token;
        }
        catch (RpcException refusal) when (refusal.StatusCode == StatusCode.FailedPrecondition)
        {
            _token = ""; // A password can be configured before etcd has authentication enabled.
        }

        return await SendAsync().ConfigureAwait(false);

        async Task<T> SendAsync()
        {
            Metadata? headers = _token is { Length: > 0 } ? new() { { "token", _token } } : null;
            using AsyncUnaryCall<T> reply = request(new(channel), new(headers, cancellationToken: cancellationToken));
            return await reply.ConfigureAwait(false);
        }
    }
}
