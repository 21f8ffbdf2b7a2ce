using Catga.Cluster.Database.Addresses;
using Catga.Cluster.Database.Databases;
using Catga.Cluster.Database.Etcd;
using Catga.Cluster.Database.Leases;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Engines;
using Catga.Cluster.Leadership;
using Catga.Cluster.Listening;
using Catga.EntityFrameworkCore.Leases;
using Catga.EntityFrameworkCore.Tables;
using Catga.Settings;
using Catga.Starting;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster.Database;

/// <summary>Lets the application's database elect the leader instead of the embedded Raft.</summary>
public static class DatabaseEngineRegistrationExtensions
{
    private const string EtcdClientName = "CatgaEtcd";
    private const int MostRetries = 100;

    private static readonly TimeSpan TimeAfterFailover = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestTimeout = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Lets the database of <c>AddCatgaEntityFramework</c> elect the leader. The nodes find each other there, so they
    /// need no list of members.
    /// </summary>
    /// <remarks>
    /// Call it before or after <c>AddCatgaCluster</c>, and call <c>AddCatgaLeases</c> in the model of the context.
    /// </remarks>
    /// <param name="services">The services.</param>
    /// <param name="configure">Changes the options.</param>
    /// <returns>The same services.</returns>
    public static IServiceCollection AddDatabaseEngine(
        this IServiceCollection services, Action<DatabaseEngineOptions>? configure = null)
    {
        services.AddLeaseEngine(new LeaseStoreChoice(nameof(AddDatabaseEngine)), configure);
        services.TryAddSingleton<ILeaseStore>(static provider => new DatabaseLeases(
            provider.GetService<ApplicationDatabase>() ?? throw new InvalidOperationException(
                "AddDatabaseEngine() needs a database. Call AddCatgaEntityFramework<TDbContext>() too, where you "
                + "register the services."),
            provider.GetService<ProcessHeartbeat>(),
            provider.GetRequiredService<IOptions<DatabaseEngineOptions>>().Value,
            provider.GetService<ThreadPoolWatch>()));
        services.TryAddSingleton<ITransactionFence, LeaderFence>();
        return services;
    }

    /// <summary>Lets etcd elect the leader, for applications without a common database.</summary>
    /// <remarks>
    /// Call it before or after <c>AddCatgaCluster</c>. <see cref="EtcdOptions"/> has the user and the
    /// certificates. The HTTP client with the name <c>CatgaEtcd</c> sends the requests.
    /// </remarks>
    /// <param name="services">The services.</param>
    /// <param name="address">
    /// The address of etcd, such as <c>http://etcd:2379</c>, or those of its members with commas between them.
    /// </param>
    /// <param name="cluster">The name of the cluster. Applications that share etcd need different ones.</param>
    /// <param name="configure">Changes the options.</param>
    /// <returns>The same services.</returns>
    public static IServiceCollection AddEtcdEngine(
        this IServiceCollection services, string address, string cluster = "catga",
        Action<DatabaseEngineOptions>? configure = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(cluster);
        ArgumentNullException.ThrowIfNull(address);
        Uri[] members = [.. address.Split(',', StringSplitOptions.TrimEntries).Select(member => new Uri(member))];
        if (Array.Find(members, member => !member.Scheme.StartsWith("http", StringComparison.Ordinal)) is { } wrong)
            throw new ArgumentException($"The address {wrong} must begin with http:// or https://.", nameof(address));

        if (services.Any(service => service.ServiceType == typeof(ServiceSetup))
            && services.Any(service => service.ServiceType == typeof(ITransactionFence)))
        {
            throw new InvalidOperationException(
                "The database elects the leader already. Call AddEtcdEngine before UseDatabase or WithDatabase.");
        }

        services.AddLeaseEngine(new LeaseStoreChoice(nameof(AddEtcdEngine)), configure);
        new SettingsSection("Cluster:Etcd", typeof(EtcdOptions)).AddTo<EtcdOptions>(services);
        services.AddSingleton<IValidateOptions<EtcdOptions>>(new EtcdCertificates(members));
        services.AddOptions<EtcdOptions>().ValidateOnStart();
        services.AddHttpClient(EtcdClientName, client => client.BaseAddress = members[0])
            .ConfigurePrimaryHttpMessageHandler(AddCertificates)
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
            is LeaseStoreChoice earlier && (earlier.IsStrict || choice.IsStrict))
        {
            throw new InvalidOperationException(
                $"Only one engine can elect the leader, but {choice.Call} is called after {earlier.Call}. Remove one "
                + "of the calls. Choose the engine before WithDatabase or UseDatabase.");
        }

        services.AddSingleton(choice);
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartCheck, LeaseEngineCheck>());
        services.AddClusterEngine<LeaseEngine>();
        services.AddHostedService<EngineLifetime>();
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

        // First, so that the settings of the application can replace it.
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<RaftClusterConfiguration>>(WaitForNextLeader));
        services.AddSingleton<LocalAddress>();
        services.AddSingleton<IPostConfigureOptions<RaftClusterConfiguration>>(
            static provider => provider.GetRequiredService<LocalAddress>());
        services.AddSingleton<IValidateOptions<RaftClusterConfiguration>>(
            static provider => provider.GetRequiredService<LocalAddress>());
    }

    private static void AddCertificates(HttpMessageHandler handler, IServiceProvider provider)
    {
        EtcdOptions options = provider.GetRequiredService<IOptions<EtcdOptions>>().Value;
        if ((options.CertificateFile ?? options.AuthorityFile) is null)
            return;

        SocketsHttpHandler sockets = handler as SocketsHttpHandler ?? throw new InvalidOperationException(
            $"The certificates of Cluster:Etcd need a SocketsHttpHandler, but the client has {handler.GetType()}.");
        EtcdCertificates.Apply(options, sockets.SslOptions);
    }

    /// <summary>Lets a command wait until another node has taken over, and then run.</summary>
    private static ConfigureOptions<RaftClusterConfiguration> WaitForNextLeader(IServiceProvider provider)
    {
        TimeSpan timeout =
            provider.GetRequiredService<IOptions<DatabaseEngineOptions>>().Value.Lease + TimeAfterFailover;
        return new(cluster =>
        {
            cluster.Forwarding.Timeout = timeout < LongestTimeout ? timeout : LongestTimeout;
            cluster.Forwarding.MaxRetries = MostRetries; // The timeout ends the attempts earlier.
        });
    }

    private static LeaseRules CreateRules(IServiceProvider provider)
    {
        RaftClusterConfiguration settings = provider.GetRequiredService<IOptions<RaftClusterConfiguration>>().Value;
        DatabaseEngineOptions options = provider.GetRequiredService<IOptions<DatabaseEngineOptions>>().Value;
        NodeDescription self = new()
        {
            NodeId = settings.NodeId ?? settings.LocalAddress.Authority,
            Endpoint = Endpoints.Format(settings.LocalAddress),
            Machine = Environment.MachineName,
            Role = settings.Observer ? MemberRole.Observer : settings.Standby ? MemberRole.Standby : MemberRole.Voter,
            Metadata = new Dictionary<string, string>(settings.Metadata, StringComparer.Ordinal),
            SessionLock = options.QuickTakeover ? (provider.GetService<ILeaseStore>() as ISessionLocks)?.Own : null,
            Database = provider.GetRequiredService<LeaseStoreChoice>().Call == nameof(AddDatabaseEngine)
                ? (provider.GetService<ILeaseStore>() as DatabaseLeases)?.Address
                : null,
        };
        return new LeaseRules(self, options.Lease);
    }
}
