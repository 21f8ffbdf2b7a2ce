using Catga.Cluster.Database.Etcd;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Engines;
using Catga.Cluster.Leases;
using Catga.Raft.Hosting.Transport;
using Catga.Settings;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster.Database;

/// <summary>Registers etcd for leader election, instead of embedded Raft.</summary>
public static class EtcdEngineRegistrationExtensions
{
    private const string EtcdClientName = "CatgaEtcd";

    /// <summary>Uses etcd for leader election, for applications without a shared database.</summary>
    /// <remarks>
    /// Call this method before or after <c>AddCatgaCluster</c>. Set the user and certificates in
    /// <see cref="EtcdOptions"/>. Catga sends requests with the HTTP client named <c>CatgaEtcd</c>.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <param name="address">
    /// The etcd address, such as <c>http://etcd:2379</c>, or a comma-separated list of etcd member addresses.
    /// </param>
    /// <param name="cluster">The cluster name. Applications that share etcd need different names.</param>
    /// <param name="configure">Configures the options.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddEtcdEngine(
        this IServiceCollection services, string address, string cluster,
        Action<DatabaseEngineOptions>? configure = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(cluster);
        ArgumentNullException.ThrowIfNull(address);
        Uri[] members = [.. address.Split(',', StringSplitOptions.TrimEntries).Select(member => new Uri(member))];
        if (Array.Find(members, member => !member.Scheme.StartsWith("http", StringComparison.Ordinal)) is { } wrong)
            throw new ArgumentException($"The address {wrong} must begin with http:// or https://.", nameof(address));

        if (services.Any(service => service.ServiceType == typeof(OneCallServiceRegistration))
            && services.Any(service => service.ServiceType == typeof(IDatabaseElection)))
        {
            throw new InvalidOperationException(
                "The database already elects the leader. Call AddEtcdEngine before WithDatabase.");
        }

        services.AddLeaseEngine(new LeaseStoreChoice(nameof(AddEtcdEngine)), configure);
        new SettingsSection("Cluster:Etcd", typeof(EtcdOptions)).AddTo<EtcdOptions>(services);
        services.AddSingleton<IValidateOptions<EtcdOptions>>(new EtcdCertificates(members));
        services.AddOptions<EtcdOptions>().ValidateOnStart();
        services.AddHttpClient(EtcdClientName, client => client.BaseAddress = members[0])
            .ConfigurePrimaryHttpMessageHandler(AddCertificates)
            .ConfigurePrimaryHttpMessageHandler(AvoidSlowRefusals)
            .RemoveDefaultResilienceHandlers()
            .RemoveAllLoggers();
        services.TryAddSingleton<ILeaseStore>(provider => new EtcdLeases(
            new EtcdClient(
                () => provider.GetRequiredService<IHttpClientFactory>().CreateClient(EtcdClientName),
                members[1..],
                provider.GetRequiredService<IOptions<EtcdOptions>>().Value),
            cluster,
            provider.GetRequiredService<ILogger<EtcdLeases>>()));
        return services;
    }

    private static void AvoidSlowRefusals(HttpMessageHandler handler, IServiceProvider provider)
    {
        try
        {
            if (handler is SocketsHttpHandler sockets)
                sockets.ConnectCallback ??= FailFastTcpConnector.Default.OpenStreamAsync;
        }
        catch (InvalidOperationException)
        {
            // The application has supplied a handler that is already in use, and cannot be changed.
        }
    }

    private static void AddCertificates(HttpMessageHandler handler, IServiceProvider provider)
    {
        EtcdOptions options = provider.GetRequiredService<IOptions<EtcdOptions>>().Value;
        if ((options.CertificateFile ?? options.AuthorityFile) is null)
            return;

        SocketsHttpHandler sockets = handler as SocketsHttpHandler ?? throw new InvalidOperationException(
            $"The certificates in Cluster:Etcd need a SocketsHttpHandler, but the client has {handler.GetType()}.");
        EtcdCertificates.Apply(options, sockets.SslOptions);
    }
}
