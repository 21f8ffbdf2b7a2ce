using System.Buffers.Binary;
using System.Diagnostics;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Timeouts;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Catga.Raft.Hosting.Transport;

/// <summary>Turns a request into a raw stream between two nodes.</summary>
/// <remarks>HTTP/1.1 has the header Upgrade for that, and HTTP/2 the extended CONNECT of RFC 8441.</remarks>
internal static class StreamUpgrade
{
    public static bool IsRequested(HttpContext context, string protocol) =>
        context.Features.Get<IHttpExtendedConnectFeature>() is { IsExtendedConnect: true } connect
            ? string.Equals(connect.Protocol, protocol, StringComparison.OrdinalIgnoreCase)
            : HttpMethods.IsGet(context.Request.Method)
                && context.Features.Get<IHttpUpgradeFeature>() is { IsUpgradableRequest: true }
                && string.Equals(context.Request.Headers.Upgrade, protocol, StringComparison.OrdinalIgnoreCase);

    /// <summary>Accepts the request. The limits of the server do not apply to the stream.</summary>
    public static async Task<Stream> AcceptAsync(HttpContext context, string protocol)
    {
        context.Features.Get<IHttpRequestTimeoutFeature>()?.DisableTimeout();
        if (context.Features.Get<IHttpMinRequestBodyDataRateFeature>() is { } requests)
            requests.MinDataRate = null;
        if (context.Features.Get<IHttpMinResponseDataRateFeature>() is { } responses)
            responses.MinDataRate = null;
        TuneSocket(context.Features);
        HideFromTelemetry(context.Features);
        if (context.Features.Get<IHttpExtendedConnectFeature>() is { IsExtendedConnect: true } connect)
        {
            if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
                size.MaxRequestBodySize = null;
            return await connect.AcceptAsync().ConfigureAwait(false);
        }

        context.Response.Headers.Upgrade = protocol;
        IHttpUpgradeFeature upgrade = context.Features.GetRequiredFeature<IHttpUpgradeFeature>();
        return await upgrade.UpgradeAsync().ConfigureAwait(false);
    }

    private static void TuneSocket(IFeatureCollection features)
    {
        try
        {
            features.Get<IConnectionSocketFeature>()?.Socket.Tune();
        }
        catch (ObjectDisposedException)
        {
            // The caller has given up, for example while this process was paused. The first read reports that.
        }
    }

    // The stream can last for months. As a request, it would distort the application's request duration metrics.
    private static void HideFromTelemetry(IFeatureCollection features)
    {
        if (features.Get<IHttpActivityFeature>()?.Activity is { } activity)
            activity.ActivityTraceFlags &= ~ActivityTraceFlags.Recorded;
        if (features.Get<IHttpMetricsTagsFeature>() is { } metrics)
            metrics.MetricsDisabled = true;
    }
}

/// <summary>Sets the socket options for connections between nodes.</summary>
internal static class SocketTuning
{
    private const int ProtocolTcp = 6;
    private const int NotSentLowWaterMark = 25;
    private const int UnsentBytes = 128 * 1024;
    private const int KeepAliveSeconds = 10;

    /// <summary>
    /// Sends small messages immediately, and detects peers that have disappeared. On Linux, TCP_NOTSENT_LOWAT limits
    /// the unsent data in the kernel, because heartbeats cannot overtake it.
    /// </summary>
    public static void Tune(this Socket socket)
    {
        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveSeconds);
        if (!OperatingSystem.IsLinux())
            return;

        Span<byte> value = stackalloc byte[sizeof(int)];
        if (BitConverter.IsLittleEndian)
            BinaryPrimitives.WriteInt32LittleEndian(value, UnsentBytes);
        else
            BinaryPrimitives.WriteInt32BigEndian(value, UnsentBytes);
        try
        {
            socket.SetRawSocketOption(ProtocolTcp, NotSentLowWaterMark, value);
        }
        catch (SocketException)
        {
            // Without this option, heartbeats may only have to wait longer.
        }
    }
}
