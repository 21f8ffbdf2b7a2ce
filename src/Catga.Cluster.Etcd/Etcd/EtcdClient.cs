namespace Catga.Cluster.Database.Etcd;

/// <summary>Sends each request, with the user's token, to the first etcd member that responds.</summary>
/// <remarks>The caller makes one call at a time.</remarks>
/// <param name="createClient">Creates a client whose base address is that of the first member.</param>
/// <param name="others">The addresses of the other members.</param>
/// <param name="options">The user and the certificate.</param>
internal sealed class EtcdClient(Func<HttpClient> createClient, IReadOnlyList<Uri> others, EtcdOptions options)
{
    private readonly IEtcdProtocol _protocol =
        options.CertificateFile is null ? new JsonProtocol() : new GrpcProtocol();
    private int _member;
    private string? _token;

    public Task<RangeReply> ReadAsync(RangeRequest range, CancellationToken cancellationToken) =>
        AskAnyAsync(call => _protocol.ReadAsync(call, range), cancellationToken);

    /// <inheritdoc cref="IEtcdProtocol.ChangeAsync"/>
    /// <remarks>If a member applied the change but did not respond, the next member reports a failure.</remarks>
    public Task<TransactionReply> ChangeAsync(
        byte[] key, long revision, byte[]? value, CancellationToken cancellationToken) =>
        AskAnyAsync(call => _protocol.ChangeAsync(call, key, revision, value), cancellationToken);

    private async Task<T> AskAnyAsync<T>(Func<EtcdCall, Task<T>> ask, CancellationToken cancellationToken)
    {
        using HttpClient client = createClient();
        Uri[] members = [client.BaseAddress!, .. others];
        string[] reasons = new string[members.Length];
        for (int attempt = 0; attempt < members.Length; attempt++)
        {
            // Advance first, so that the next call tries another member even if this one hangs until canceled.
            int asked = _member;
            _member = (asked + 1) % members.Length;
            try
            {
                T reply = await AskAsync(ask, new(client, members[asked], _token, cancellationToken))
                    .ConfigureAwait(false);
                _member = asked;
                return reply;
            }
            catch (EtcdException refusal) when (refusal.IsCompacted)
            {
                _member = asked;
                throw;
            }
            catch (Exception failure) when (failure is HttpRequestException or IOException)
            {
                // Some versions of etcd close the connection instead of refusing a token.
                _token = null;
                reasons[asked] = $"{members[asked].Authority}: {failure.GetBaseException().Message.TrimEnd('.')}";
            }
        }

        throw new IOException($"No etcd member accepted the request. {string.Join("; ", reasons)}.");
    }

    private async Task<T> AskAsync<T>(Func<EtcdCall, Task<T>> ask, EtcdCall call)
    {
        if (options is not { User: { } user, Password: { } password })
            return await ask(call).ConfigureAwait(false);

        try
        {
            if (call.Token is not null)
                return await ask(call).ConfigureAwait(false);
        }
        catch (EtcdException refusal) when (refusal.NeedsNewToken)
        {
            // The token has expired or etcd has restarted, so authenticate again.
        }

        try
        {
            _token = await _protocol.AuthenticateAsync(call with { Token = null }, user, password)
                .ConfigureAwait(false);
        }
        catch (EtcdException refusal) when (refusal.HasNoUsers)
        {
            _token = ""; // A password can be configured before etcd has authentication enabled.
        }

        return await ask(call with { Token = _token }).ConfigureAwait(false);
    }
}
