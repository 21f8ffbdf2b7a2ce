using Catga.Cluster.Broadcasting;
using Catga.Delivery;
using Catga.Messaging;
using Catga.Settings;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Registers the message bus that reaches every node.</summary>
public static class BroadcastRegistrationExtensions
{
    /// <summary>
    /// Delivers outbox messages to the notification handlers on every node, not only on the leader. Call this method on
    /// every node, in addition to <c>AddCatgaCluster</c>.
    /// </summary>
    /// <remarks>
    /// Each member that is connected to the leader receives a message at least once. If a handler fails, the leader
    /// resends the message to that node. A disconnected node does not receive the message later. After a leader change,
    /// a node may receive a message again.
    /// <para>
    /// The whole cluster shares the replicated store's inbox, so a handler that uses the inbox takes effect on only one
    /// node. Handlers that must run on every node, for example to clear a cache, must tolerate duplicates.
    /// </para>
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Configures the options.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="InvalidOperationException">Another message bus is registered.</exception>
    public static IServiceCollection AddMessageBroadcast(
        this IServiceCollection services, Action<BroadcastOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (services.Any(service => service.ImplementationType == typeof(BroadcastMessageBus)))
            return services;

        services.AddInProcessMessageBus();
        if (BusOf(services).ImplementationType != typeof(InProcessMessageBus))
        {
            throw new InvalidOperationException(
                "AddMessageBroadcast replaces the in-process message bus, but another message bus is registered.");
        }

        services.Replace(ServiceDescriptor.Singleton<IMessageBus, BroadcastMessageBus>());
        new SettingsSection("Cluster:Broadcast", typeof(BroadcastOptions)).AddTo<BroadcastOptions>(services);
        services.AddOptions<BroadcastOptions>()
            .Configure(configure ?? (static _ => { }))
            .Validate(
                static options => options.Timeout > TimeSpan.Zero, "BroadcastOptions.Timeout must be more than zero.")
            .ValidateOnStart();
        return services;
    }

    /// <summary>Registers the messenger, and the handler that receives notifications from other nodes.</summary>
    internal static void AddMessenger(this IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(LocalMessageBus)))
            return;

        services.AddSingleton(CreateLocalBus);
        services.TryAddSingleton<IClusterMessenger, ClusterMessenger>();
        services.AddRequestHandler<DeliverMessage, Unit, DeliverMessageHandler>();
        services.Configure<MessageSerializerOptions>(
            static options => options.Json.TypeInfoResolverChain.Insert(0, BroadcastJson.Default));
    }

    // The application may have another bus, or none.
    private static LocalMessageBus CreateLocalBus(IServiceProvider provider)
    {
        InProcessMessageBus bus = ActivatorUtilities.CreateInstance<InProcessMessageBus>(provider);
        bus.IsForEachNode = true;
        return new(bus);
    }

    private static ServiceDescriptor BusOf(IServiceCollection services) =>
        services.Last(service => service.ServiceType == typeof(IMessageBus));
}
