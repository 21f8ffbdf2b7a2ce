using Catga.Background;
using Catga.Messaging;
using Catga.Outbox;
using Catga.Settings;
using Catga.Startup;
using Catga.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace Catga;

/// <summary>Methods that register the outbox.</summary>
public static class OutboxRegistrationExtensions
{
    /// <summary>
    /// Registers the services that every outbox needs, regardless of its store: <see cref="IOutbox"/> and a relay. The
    /// relay does not start automatically.
    /// </summary>
    /// <remarks>
    /// Packages that contain an <see cref="IOutboxStore"/> call this method. The application must register a bus.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddOutbox(this IServiceCollection services)
    {
        services.AddMessaging();
        services.TryAddSingleton<OutboxBuffer.Shared>();
        services.TryAddScoped(static scope => new OutboxBuffer(scope.GetRequiredService<OutboxBuffer.Shared>(), scope));
        services.TryAddTransient<IOutboxSessions>(static provider => provider.GetRequiredService<OutboxBuffer>());
        services.TryAddScoped<IOutbox>(static provider => provider.GetRequiredService<OutboxBuffer>());

        // With a factory, an application that publishes nothing needs no message bus.
        services.TryAddSingleton(CreateRelay);
        _ = RelayRegistration.Of(services);
        services.TryAddSingleton<CustomRelayMonitor>();
        StalledWorkMonitor.AddTo(services);
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<OutboxRelayOptions>, CoreOptionsValidator>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupCheck, UndeliverableMessageCheck>());
        SettingsSection.AddTo<OutboxRelayOptions>(services, "Outbox");
        services.AddOptions<OutboxRelayOptions>().ValidateOnStart();
        return services;
    }

    /// <summary>
    /// Registers an outbox that stores its messages in the memory of this process. Also registers its relay, and the
    /// in-process bus if there is no other bus.
    /// </summary>
    /// <remarks>
    /// The messages are lost when the process ends. They are not part of any transaction, and other processes cannot
    /// see them. While the process runs, each message is published at least once, failed attempts are retried, and
    /// messages with the same key stay in order.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddInMemoryOutbox(this IServiceCollection services)
    {
        services.AddOutbox().AddInProcessMessageBus();
        services.TryAddSingleton<InMemoryOutboxStore>();
        services.TryAddSingleton<IOutboxStore>(static provider => provider.GetRequiredService<InMemoryOutboxStore>());
        TenantOutboxOperations.AddTo<InMemoryOutboxStore>(services);
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<InMemoryOutboxOptions>, CoreOptionsValidator>());
        SettingsSection.AddTo<InMemoryOutboxOptions>(services, "InMemoryOutbox");
        services.AddOptions<InMemoryOutboxOptions>().ValidateOnStart();
        RelayRegistration.AddBuiltIn(
            services,
            "in this process, from an outbox in memory",
            () => services.AddHostedService<OutboxRelayService>());
        return services;
    }

    private static OutboxRelay CreateRelay(IServiceProvider provider)
    {
        IOptions<OutboxRelayOptions> options = provider.GetRequiredService<IOptions<OutboxRelayOptions>>();
        StalledWorkMonitor monitor = provider.GetRequiredService<StalledWorkMonitor>();
        OutboxRelay relay = new(
            provider.GetRequiredService<IOutboxStore>(),
            provider.GetRequiredService<IMessageBus>(),
            options,
            provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<WorkLogger<OutboxRelay>>())
        {
            // The stall threshold exceeds the timeout, because one publication may take that long.
            Progress = monitor.Watch("outbox", options.Value.Timeout + TimeSpan.FromSeconds(30)),
        };
        monitor.ProblemSources.Enqueue(relay.FindProblems);
        return relay;
    }
}
