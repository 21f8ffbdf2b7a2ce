using Catga.Background;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Security;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;

namespace Catga.Cluster.Listeners;

/// <summary>Fails startup if other nodes cannot reach this one, or if it is exposed without authentication.</summary>
/// <remarks>With a one-call setup, a process can also be a worker, which no other node needs to reach.</remarks>
internal sealed class ListeningCheck(
    IOptions<RaftClusterConfiguration> cluster,
    IOptions<RaftHostOptions> host,
    IServer? server = null)
    : LifecycleService
{
    private readonly IServer? _server = server
        ?? (cluster.Value.IsAlone || cluster.Value.HasNoServer
            ? null
            : throw new InvalidOperationException(
                "AddCatgaCluster() needs a web application, because the nodes talk to each other over HTTP. Create the "
                + "application with WebApplication.CreateBuilder()."));

    // The server knows its actual addresses only after it has started, so check them here.
    public override Task StartedAsync(CancellationToken cancellationToken)
    {
        // No other node connects to a single node, and a test server has no addresses.
        if (cluster.Value.IsAlone
            || _server?.Features.Get<IServerAddressesFeature>() is not { Addresses: { Count: > 0 } addresses })
        {
            return Task.CompletedTask;
        }

        Uri local = cluster.Value.LocalAddress;
        if (!addresses.Any(address => ListenAddressClassifier.IsReachableAt(address, local)))
        {
            throw new InvalidOperationException(
                $"The server listens on {string.Join(", ", addresses)}, but Cluster:LocalNodeEndpoint is "
                + $"{Endpoints.Format(local)}, which the other nodes connect to. Add that address to the server, or "
                + "remove the addresses from your code so that the server uses Cluster:LocalNodeEndpoint.");
        }

        if (cluster.Value.AllowedPort is { } port && port != local.Port)
        {
            throw new InvalidOperationException(
                $"Cluster:AllowedPort is {port}, but the other nodes connect to {Endpoints.Format(local)}, which is "
                + "Cluster:LocalNodeEndpoint. Use the same port in both settings.");
        }

        bool hasMutualTls = host.Value.Tls.ValidateClient is not null;
        string[] exposed = cluster.Value.Secret is not null
            ? []
            : [.. addresses.Where(address => ListenAddressClassifier.NeedsSecret(address, hasMutualTls))];
        return exposed.Length == 0 ? Task.CompletedTask : throw new InvalidOperationException(
            $"This node listens on {string.Join(", ", exposed)}, which other machines can reach, but no secret is "
            + "configured. Give all nodes the same Cluster:Secret (at least 16 characters), use mutual TLS, or listen "
            + "on loopback addresses only.");
    }
}

/// <summary>Adds the node's own address to the addresses of the server, if it is missing.</summary>
/// <remarks>
/// It does not know the addresses that the application sets directly on Kestrel. <see cref="ListeningCheck"/> finds
/// errors in these.
/// </remarks>
internal sealed class ListeningStartupFilter(IOptions<RaftClusterConfiguration> cluster) : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        IServerAddressesFeature? server = application.ServerFeatures.Get<IServerAddressesFeature>();
        Uri local = cluster.Value.LocalAddress;
        if (!cluster.Value.IsAlone
            && server is { Addresses: { IsReadOnly: false } addresses }
            && !addresses.Any(address => ListenAddressClassifier.IsReachableAt(address, local)))
        {
            addresses.Add(Endpoints.Format(local));
        }

        next(application);

        // Build the endpoints now. ASP.NET Core would do that in the first request, and block all others.
        _ = application.ApplicationServices.GetService<EndpointDataSource>()?.Endpoints;
    };
}

/// <summary>Checks an address that the server listens on.</summary>
internal static class ListenAddressClassifier
{
    /// <summary>Returns true if other nodes reach this one at the address.</summary>
    public static bool IsReachableAt(string address, Uri local) =>
        Parse(address) is { IsUnixPipe: false, IsNamedPipe: false } bound
        && string.Equals(bound.Scheme, local.Scheme, StringComparison.OrdinalIgnoreCase)
        && bound.Port == local.Port

        // A host name can stand for any address of the machine except loopback addresses.
        && (IsAny(bound.Host) || IsSame(bound.Host, local) || !Loopback.IsLocalHost(bound.Host));

    /// <summary>Returns true if listening on the address keeps other processes from being the same node.</summary>
    public static bool IsExclusive(string address, Uri local) =>
        Parse(address) is { } bound && bound.Port == local.Port && (IsAny(bound.Host) || IsSame(bound.Host, local));

    /// <summary>Returns true if other machines reach the address, and no certificates identify them.</summary>
    public static bool NeedsSecret(string address, bool hasMutualTls) =>
        Parse(address) is not { } bound
        || (!bound.IsUnixPipe && !bound.IsNamedPipe && !Loopback.IsLocalHost(bound.Host)
            && !(hasMutualTls && string.Equals(bound.Scheme, Uri.UriSchemeHttps, StringComparison.OrdinalIgnoreCase)));

    private static BindingAddress? Parse(string address)
    {
        try
        {
            return BindingAddress.Parse(address);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private static bool IsAny(string host) => host is "+" or "*" or "0.0.0.0" or "[::]" or "::";

    private static bool IsSame(string host, Uri local) =>
        string.Equals(host, local.Host, StringComparison.OrdinalIgnoreCase)
        || (Loopback.IsLocalHost(host) && Loopback.IsLocalHost(local.Host));
}
