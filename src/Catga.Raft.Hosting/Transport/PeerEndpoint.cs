using System.Net;
using Catga.Raft.Hosting.Security;
using Microsoft.AspNetCore.Connections.Features;

namespace Catga.Raft.Hosting.Transport;

/// <summary>The HTTP endpoint for other nodes. Other callers only get a status code.</summary>
internal sealed class PeerEndpoint(
    RaftTransportOptions options,
    RaftTransport transport,
    ActiveRequestCounter requests,
    TimeProvider clock,
    ILogger<PeerEndpoint> logger,
    IHostApplicationLifetime? lifetime = null,
    CampaignGate? gate = null)
{
    private readonly AuthenticationThrottle _authenticationThrottle = new(clock, options.FailedAuthenticationBurst);
    private readonly LogThrottle _logThrottle = new(clock);

    /// <summary>Handles a request, and returns when the connection ends.</summary>
    public async Task InvokeAsync(HttpContext context)
    {
        gate?.RecordRequest();
        IPAddress? address = context.Connection.RemoteIpAddress;
        if (PeerCertificates.ReadNotice(context) is { } problem)
        {
            string caller = $"{address}";
            if (_logThrottle.ShouldLog($"certificate {caller}", problem))
                TransportLog.OwnCertificateRefused(logger, caller, problem);
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
        }
        else if (PeerUpgradeRequestValidator.Refuse(context, options, transport.Secret, clock) is { } refusal)
        {
            Reject(context, refusal);
        }
        else if (!_authenticationThrottle.Allows(address))
        {
            Reject(context, "too many authentication attempts from that address have failed");
        }
        else if (!transport.IsOpen)
        {
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
        }
        else
        {
            await ServeAsync(context, address).ConfigureAwait(false);
        }
    }

    private async Task ServeAsync(HttpContext context, IPAddress? address)
    {
        using CancellationTokenRegistration closing =
            GetClosingToken(context).UnsafeRegister(_ => OnServerClosing(context), null);
        Stream stream = await StreamUpgrade.AcceptAsync(context, RaftTransportOptions.Protocol).ConfigureAwait(false);
        try
        {
            await transport.ServeAsync(stream, address, context.Abort, context.RequestAborted).ConfigureAwait(false);
        }
        catch (PeerConnectionException refusal)
        {
            if (refusal.Failure is PeerConnectionFailure.NotAuthenticated or PeerConnectionFailure.ProtocolError)
                _authenticationThrottle.Add(address);
            transport.LogFailure($"the caller from {address}", refusal);
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            PeerConnectionException gone = new(PeerConnectionFailure.Unreachable, "it closed the connection");
            transport.LogFailure($"the caller from {address}", gone);
        }
    }

    // The server signals its connections to close before it waits for them.
    private void OnServerClosing(HttpContext context)
    {
        // If the application continues, the server only opens its port again, for example with a renewed certificate.
        // The port is closed until all connections have ended, and the other node then connects again.
        if (lifetime is { ApplicationStopping.IsCancellationRequested: false })
            context.Abort();
        else
            requests.Close();
    }

    private static CancellationToken GetClosingToken(HttpContext context) =>
        context.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;

    private void Reject(HttpContext context, string reason)
    {
        string address = context.Connection.RemoteIpAddress?.ToString() ?? "a local caller";
        if (_logThrottle.ShouldLog(address, reason))
            TransportLog.NotLetIn(logger, address, reason);
        context.Response.StatusCode = StatusCodes.Status403Forbidden;
        context.Response.ContentLength = 0;
    }
}

/// <summary>Checks before the handshake whether a request comes from a node. Returns null or the reason.</summary>
internal static class PeerUpgradeRequestValidator
{
    public static string? Refuse(
        HttpContext context, RaftTransportOptions options, SharedSecret secret, TimeProvider clock)
    {
        if (!StreamUpgrade.IsRequested(context, RaftTransportOptions.Protocol))
            return "the request does not ask for a connection between nodes, or a proxy removed its Upgrade header";

        if (context.Request.IsHttps && options.Tls.ValidateClient is { } isMember)
        {
            if (PeerCertificates.Refuse(context, isMember, clock) is { } refusal)
                return refusal;
        }
        else if (options.Secret is null)
        {
            return "the caller presented no certificate, and this node has no Cluster:Secret";
        }

        return UpgradeProof.IsRight(secret, context.Request.Headers[UpgradeProof.Header].ToString())
            ? null
            : "the caller did not prove that it knows the secret: is Cluster:Secret the same on both nodes?";
    }
}
