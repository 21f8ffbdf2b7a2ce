using Catga.Cluster.Addresses;
using Catga.Cluster.Database;
using Catga.Cluster.Engines;
using Catga.Cluster.Leases;
using Catga.Cluster.Listeners;
using Catga.Settings;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Registers the election by leases, which the database, etcd and Kubernetes engines share.</summary>
internal static class LeaseEngineRegistration
{
    private const int MaxForwardingRetries = 100;

    private static readonly TimeSpan TimeAfterFailover = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan MaxForwardingTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Registers the election. The caller registers the store of its leases.</summary>
    internal static void AddLeaseEngine(
        this IServiceCollection services, LeaseStoreChoice choice, Action<DatabaseEngineOptions>? configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (services.FirstOrDefault(service => service.ServiceType == typeof(LeaseStoreChoice))?.ImplementationInstance
            is LeaseStoreChoice earlier && earlier.Call != choice.Call)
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
            Database = provider.GetRequiredService<LeaseStoreChoice>().FindDatabase?.Invoke(provider),
        };
        return new LeaseAcquisitionPolicy(self, options.Lease);
    }
}
