using Catga.Cluster.Broadcasting;
using Catga.Delivering;
using Catga.Messaging;
using Catga.Settings;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Registers the message bus that reaches every node.</summary>
public static class BroadcastRegistrationExtensions
{
    /// <summary>
    /// Delivers messages of the outbox to the notification handlers of every node, and not only to those of the leader.
    /// Call it on all nodes, beside <c>AddCatgaCluster</c>.
    /// </summary>
    /// <remarks>
    /// Each member that is connected with the leader gets a message at least once. If a handler fails, the message is
    /// sent again to that node. A node that is not connected does not get the message later. After a change of leader,
    /// a node may get a message again.
    /// <para>
    /// The inbox of the replicated store belongs to the whole cluster, so a handler with an inbox takes effect on one
    /// node only. Handlers that must run on each node, for example to clear a cache, have to tolerate repeated
    /// messages.
    /// </para>
    /// </remarks>
    /// <param name="services">The services.</param>
    /// <param name="configure">Changes the options.</param>
    /// <returns>The same services.</returns>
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
