using Catga.Cluster.Database.Addresses;
using Catga.Cluster.Database.Databases;
using Catga.Cluster.Database.Etcd;
using Catga.Cluster.Database.Leases;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Engines;
using Catga.Cluster.Leadership;
using Catga.Cluster.Listeners;
using Catga.EntityFrameworkCore.Leases;
using Catga.EntityFrameworkCore.Tables;
using Catga.Raft.Hosting.Transport;
using Catga.Settings;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster.Database;

/// <summary>Registers the database or etcd for leader election, instead of embedded Raft.</summary>
public static class DatabaseEngineRegistrationExtensions
{
    private const string EtcdClientName = "CatgaEtcd";
    private const int MaxForwardingRetries = 100;

    private static readonly TimeSpan TimeAfterFailover = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxForwardingTimeout = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Uses the database registered with <c>AddCatgaEntityFramework</c> for leader election. Nodes discover each other
    /// through the database, so they need no member list.
    /// </summary>
    /// <remarks>
    /// Call this method before or after <c>AddCatgaCluster</c>, and call <c>UseCatga</c> on the context's model.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Configures the options.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddDatabaseEngine(
        this IServiceCollection services, Action<DatabaseEngineOptions>? configure = null)
    {
        services.AddLeaseEngine(new LeaseStoreChoice(nameof(AddDatabaseEngine)), configure);
        services.TryAddSingleton<ILeaseStore>(static provider => new DatabaseLeaseStore(
            provider.GetService<ApplicationDatabase>() ?? throw new InvalidOperationException(
                "AddDatabaseEngine() needs a database. Call AddCatgaEntityFramework<TDbContext>() when you register "
                + "services."),
            provider.GetService<ProcessHeartbeat>(),
            provider.GetRequiredService<IOptions<DatabaseEngineOptions>>().Value,
            provider.GetService<ThreadPoolStarvationMonitor>()));

        // A test can replace the engine.
        services.TryAddSingleton(static provider => (provider.GetService<IClusterEngine>() as IDatabaseElection)!);
        return services;
    }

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

    /// <summary>Registers the election. The caller registers the store of its leases.</summary>
    internal static void AddLeaseEngine(
        this IServiceCollection services, LeaseStoreChoice choice, Action<DatabaseEngineOptions>? configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (services.FirstOrDefault(service => service.ServiceType == typeof(LeaseStoreChoice))?.ImplementationInstance
            is LeaseStoreChoice earlier && earlier != choice)
        {
            throw new InvalidOperationException(
                $"Only one engine can elect the leader, but {choice.Call} is called after {earlier.Call}. Remove one "
                + "of the calls. Choose the engine before WithDatabase.");
        }

        services.AddSingleton(choice);
        services.AddClusterEngine<LeaseEngine>();
        services.AddHostedService<EngineLifetime>();
        services.AddHostedService<RejectedNodeCheck>();
        services.TryAddSingleton(CreateRules);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, ListeningStartupFilter>());
        services.AddHostedService<ListeningCheck>();
        new SettingsSection(RaftClusterConfiguration.SectionName, typeof(DatabaseEngineOptions)) { IsShared = true }
            .AddTo<DatabaseEngineOptions>(services);
        services.AddOptions<DatabaseEngineOptions>()
            .Configure(configure ?? (static _ => { }))
            .Validate(
                static options => options.Lease >= TimeSpan.FromSeconds(3) && options.Lease <= TimeSpan.FromMinutes(5),
                "DatabaseEngineOptions.Lease must be 3 seconds to 5 minutes.")
            .ValidateOnStart();

        // Registered first, so that the application's settings can override it.
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<RaftClusterConfiguration>>(WaitForNextLeader));
        services.AddSingleton<LocalAddress>();
        services.AddSingleton<IPostConfigureOptions<RaftClusterConfiguration>>(
            static provider => provider.GetRequiredService<LocalAddress>());
        services.AddSingleton<IValidateOptions<RaftClusterConfiguration>>(
            static provider => provider.GetRequiredService<LocalAddress>());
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

    /// <summary>Sets the forwarding timeout so that a command can wait for a failover and still run.</summary>
    private static ConfigureOptions<RaftClusterConfiguration> WaitForNextLeader(IServiceProvider provider)
    {
        TimeSpan timeout =
            provider.GetRequiredService<IOptions<DatabaseEngineOptions>>().Value.Lease + TimeAfterFailover;
        return new(cluster =>
        {
            cluster.Forwarding.Timeout = timeout < MaxForwardingTimeout ? timeout : MaxForwardingTimeout;
            cluster.Forwarding.MaxRetries = MaxForwardingRetries; // The timeout ends the attempts earlier.
        });
    }

    private static LeaseAcquisitionPolicy CreateRules(IServiceProvider provider)
    {
        RaftClusterConfiguration settings = provider.GetRequiredService<IOptions<RaftClusterConfiguration>>().Value;
        DatabaseEngineOptions options = provider.GetRequiredService<IOptions<DatabaseEngineOptions>>().Value;
        NodeDescription self = new()
        {
            NodeId = settings.NodeId ?? settings.LocalAddress.Authority,
            Endpoint = Endpoints.Format(settings.LocalAddress),
            Machine = Environment.MachineName,
            Network = NetworkStack.Id,
            Role = settings.Observer ? MemberRole.Observer : settings.Standby ? MemberRole.Standby : MemberRole.Voter,
            Metadata = new Dictionary<string, string>(settings.Metadata, StringComparer.Ordinal),
            SessionLock = options.QuickTakeover ? (provider.GetService<ILeaseStore>() as ISessionLocks)?.Own : null,
            Database = provider.GetRequiredService<LeaseStoreChoice>().Call == nameof(AddDatabaseEngine)
                ? (provider.GetService<ILeaseStore>() as DatabaseLeaseStore)?.Address
                : null,
            ExtendsLocks = true,
        };
        return new LeaseAcquisitionPolicy(self, options.Lease);
    }
}
