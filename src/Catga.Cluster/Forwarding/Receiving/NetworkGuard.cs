using System.Net;

namespace Catga.Cluster.Forwarding.Receiving;

/// <summary>
/// Rejects requests to the node endpoints if they come from outside
/// <see cref="RaftClusterConfiguration.AllowedNetworks"/>, or arrive on a port other than
/// <see cref="RaftClusterConfiguration.AllowedPort"/>.
/// </summary>
internal sealed class NetworkGuard(
    IOptions<RaftClusterConfiguration> cluster, AuthenticationFailureTracker failedCallers,
    ILogger<NetworkGuard> logger) : IStartupFilter
{
    /// <summary>The header in which a proxying node names the setting that its client does not satisfy.</summary>
    /// <remarks>The header can only deny access, so it needs no signature.</remarks>
    public const string RestrictionHeader = "Catga-Proxied-Restriction";

    private const string Port = nameof(RaftClusterConfiguration.AllowedPort);
    private const string Networks = nameof(RaftClusterConfiguration.AllowedNetworks);

    // The stream between nodes, forwarded commands and backups are all below this path.
    private static readonly PathString GuardedPath = "/.catga";

    private readonly IPNetwork[] _allowedNetworks = [.. cluster.Value.AllowedNetworks.Select(IPNetwork.Parse)];

    /// <summary>Checks the connection's address before any middleware replaces it from a header.</summary>
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        application.Use(following => context =>
        {
            // An endpoint below a path base calls Refuses later, when UseForwardedHeaders may have changed the address.
            if (_allowedNetworks.Length > 0)
                context.Features.Set(new OriginalAddress(context.Connection.RemoteIpAddress));
            return context.Request.Path.StartsWithSegments(GuardedPath, StringComparison.OrdinalIgnoreCase)
                && TryReject(context)
                    ? Task.CompletedTask
                    : following(context);
        });
        next(application);
    };

    /// <summary>Responds with 404 on a port that is not allowed, and 403 for a network that is not.</summary>
    /// <returns>True if the request was rejected.</returns>
    public bool TryReject(HttpContext context)
    {
        string? own = FindRestriction(context);
        string? restriction = own ?? (string?)context.Request.Headers[RestrictionHeader];
        if (restriction is not (Port or Networks))
            return false;

        if (failedCallers.Refuse(context) is { } caller)
        {
            string reason = own switch
            {
                Port => $"it arrived on port {context.Connection.LocalPort}, but Cluster:AllowedPort is "
                    + $"{cluster.Value.AllowedPort}",
                Networks => "its address is not in Cluster:AllowedNetworks",
                _ => $"it was proxied by a node whose Cluster:{restriction} excludes the client",
            };
            ForwardingLog.Refused(logger, caller, reason);
        }

        context.Response.StatusCode =
            restriction is Port ? StatusCodes.Status404NotFound : StatusCodes.Status403Forbidden;
        return true;
    }

    /// <summary>Returns the setting that excludes the connection, or null. No header affects this.</summary>
    public string? FindRestriction(HttpContext context)
    {
        if (cluster.Value.AllowedPort is { } allowed && context.Connection.LocalPort != allowed)
            return Port;

        IPAddress? address = context.Features.Get<OriginalAddress>() is { } original
            ? original.Value
            : context.Connection.RemoteIpAddress;
        return _allowedNetworks.Length == 0 || IsAllowed(address) ? null : Networks;
    }

    // A server that listens on IPv6 reports an IPv4 address as ::ffff:10.0.0.1.
    private bool IsAllowed(IPAddress? address) =>
        address is not null
        && Array.Exists(_allowedNetworks, network =>
            network.Contains(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address));

    private sealed record OriginalAddress(IPAddress? Value);
}
