using Catga.Raft.Hosting.Runtime;
using Catga.Raft.Hosting.Security;
using Catga.Raft.Hosting.Storage;
using Catga.Raft.Hosting.Transport;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Raft.Hosting;

/// <summary>Registers a Raft node.</summary>
public static class RaftRegistrationExtensions
{
    /// <summary>
    /// Runs a Raft node in this process. The node is available as <see cref="IRaftHost"/> and as
    /// <see cref="IReplicatedLog"/>; both are the same object. Register the replicated state as a singleton
    /// <see cref="IReplicatedState"/>.
    /// </summary>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Configures the options, which are validated at host startup.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddRaft(this IServiceCollection services, Action<RaftHostOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        services.AddOptions<RaftHostOptions>()
            .Configure(configure)
            .PostConfigure(static options => options.Secret ??= DefaultSecret.Find(options.LocalEndpoint, options.Tls))
            .ValidateOnStart();
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<RaftHostOptions>, RaftHostOptionsValidator>());
        services.TryAddSingleton(provider => RaftTransportOptions.From(OptionsOf(provider)));
        services.AddRaftTransport();
        services.TryAddSingleton<Func<IRaftStorage>>(provider => () => OpenStorage(provider));
        services.TryAddSingleton(provider => new RaftHost(
            provider.GetRequiredService<IOptions<RaftHostOptions>>(),
            OptionsOf(provider).DecorateState(provider.GetRequiredService<IReplicatedState>()),
            provider.GetRequiredService<Func<IRaftStorage>>(),
            new CampaignGatedTransport(
                provider.GetRequiredService<IRaftTransport>(),
                provider.GetRequiredService<CampaignGate>(),
                OptionsOf(provider).ElectionTimeout),
            BootClock.Best,
            provider.GetRequiredService<ILogger<RaftHost>>(),
            provider.GetService<IHostApplicationLifetime>(),
            provider.GetRequiredService<ActiveRequestCounter>().AllEnded));
        services.TryAddSingleton<IRaftHost>(provider => provider.GetRequiredService<RaftHost>());
        services.TryAddSingleton<IReplicatedLog>(provider => provider.GetRequiredService<RaftHost>());
        services.AddHostedService(provider => provider.GetRequiredService<RaftHost>());
        return services;
    }

    /// <summary>
    /// Adds the transport, and the endpoint that other nodes connect to. It needs a registered
    /// <see cref="RaftTransportOptions"/>.
    /// </summary>
    internal static IServiceCollection AddRaftTransport(this IServiceCollection services)
    {
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton<RaftTransport>();
        services.TryAddSingleton<IRaftTransport>(provider => provider.GetRequiredService<RaftTransport>());
        services.TryAddSingleton<IPeerClocks>(provider => provider.GetRequiredService<RaftTransport>());
        services.TryAddSingleton<ActiveRequestCounter>();
        services.TryAddSingleton<PeerEndpoint>();
        services.AddCampaignGate();

        // The first startup filter runs first, before middleware that checks host names or applies forwarded headers.
        if (!services.Any(service => service.ImplementationType == typeof(PeerStartupFilter)))
            services.Insert(0, ServiceDescriptor.Singleton<IStartupFilter, PeerStartupFilter>());
        return services;
    }

    /// <summary>The port uses the election clock, which the application's clock does not replace.</summary>
    internal static void AddCampaignGate(this IServiceCollection services) => services.TryAddSingleton(
        static provider => new CampaignGate(BootClock.Best, provider.GetService<IHostApplicationLifetime>()));

    private static RaftHostOptions OptionsOf(IServiceProvider provider) =>
        provider.GetRequiredService<IOptions<RaftHostOptions>>().Value;

    private static NodeStorage OpenStorage(IServiceProvider provider)
    {
        RaftHostOptions options = OptionsOf(provider);
        ILogger logger = provider.GetRequiredService<ILogger<NodeStorage>>();
        return options.PersistentStatePath is { } path
            ? NodeStorage.OnDisk(
                path, RunningNode.NameOf(options), new StorageSettings { SegmentBytes = options.SegmentBytes }, logger)
            : NodeStorage.InMemory(logger);
    }
}
