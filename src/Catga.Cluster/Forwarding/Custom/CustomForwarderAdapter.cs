using System.Collections.Concurrent;
using System.Text;
using System.Text.Json;
using Catga.Cluster.Forwarding.Receiving;
using Catga.Cluster.Forwarding.Sending;
using Catga.Raft.Hosting.Transport;

namespace Catga.Cluster.Forwarding.Custom;

/// <summary>Connects the transport of a custom forwarder to the built-in sender and runner.</summary>
internal sealed class CustomForwarderAdapter(
    HttpClusterForwarder forwarder,
    IncomingCommandDispatcher commands,
    RequestSigner signer,
    TimeProvider clock,
    ILogger<CustomForwarderAdapter> logger)
    : IForwardingProtocol
{
    private const string Caller = "a caller of the custom forwarder";

    private readonly ConcurrentDictionary<string, string> _numbers = new(StringComparer.Ordinal);
    private readonly LogThrottle _logThrottle = new(clock);

    public Task<CatgaResult<TResponse>> SendAsync<TRequest, TResponse>(
        TRequest request,
        string leaderEndpoint,
        CommandContext? context,
        ForwardingCall transport,
        CancellationToken cancellationToken = default)
        where TRequest : IRequest<TResponse>
    {
        ArgumentNullException.ThrowIfNull(leaderEndpoint);
        ArgumentNullException.ThrowIfNull(transport);
        Destination destination = new(leaderEndpoint, new CustomCommandTransport(transport, _numbers, signer, clock));
        return forwarder.SendAsync<TResponse>(request, destination, context, cancellationToken);
    }

    public async Task<ReadOnlyMemory<byte>> ReceiveAsync(
        ReadOnlyMemory<byte> message, CancellationToken cancellationToken = default)
    {
        (string header, ReadOnlyMemory<byte> body) = CustomForwarderMessageCodec.ReadRequest(message);
        if (signer.Check(header, out SignedRequest? request) is { } reason)
            return Reject(reason);
        if (request!.Recipient != signer.Number)
            return CustomForwarderMessageCodec.WriteReply(
                signer, request, ReplyKind.Number, Encoding.ASCII.GetBytes(signer.Number));
        if (!RequestSigner.MatchesDigest(request, body.Span))
            return Reject("its body does not match its signature");
        if (!signer.IsNew(request))
            return Reject("it is a replay of an earlier request");

        ForwardedCommand command = JsonSerializer.Deserialize(body.Span, ForwardingJson.Default.ForwardedCommand)!;

        // The command replaces the current HTTP context and activity, which the transport may still need.
        Task<ForwardedCommandResponse> running;
        using (ExecutionContext.SuppressFlow())
            running = Task.Run(() => commands.RunAsync(command, cancellationToken), cancellationToken);
        byte[] response = JsonSerializer.SerializeToUtf8Bytes(
            await running.ConfigureAwait(false), ForwardingJson.Default.ForwardedCommandResponse);
        return CustomForwarderMessageCodec.WriteReply(signer, request, ReplyKind.Answer, response);
    }

    private ReadOnlyMemory<byte> Reject(string reason)
    {
        if (_logThrottle.ShouldLog(reason, reason))
            ForwardingLog.Refused(logger, Caller, reason);
        return ReadOnlyMemory<byte>.Empty;
    }
}
