using Catga.Background;
using Catga.Cluster.Receiving;
using Catga.Delivery;
using Catga.Dispatch;
using Catga.Execution;
using Catga.KeyedLocks;
using Catga.Messaging;
using Catga.Messaging.Foreign;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster;

/// <summary>Methods that register the services that a bus needs to deliver messages in this process.</summary>
public static class MessageReceiverRegistrationExtensions
{
    /// <summary>
    /// Registers <see cref="IMessageReceiver"/> and <see cref="ICommandReceiver"/>. In a cluster, commands that require
    /// the leader run there.
    /// </summary>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddMessageReceiver(this IServiceCollection services)
    {
        services.AddCommandExecutor();
        if (!services.Any(service => service.ServiceType == typeof(IdentifiedMessageReader)))
            ProcessPart.AddTo(services, ProcessPartKind.Broker, static _ => "a bus of the application");

        services.TryAddSingleton<ForeignReader>();
        services.TryAddSingleton<IdentifiedMessageReader>();
        services.TryAddSingleton<ICommandReceiver, LocalCommandReceiver>();
        services.TryAddSingleton<IMessageReceiver, MessageReceiver>();
        return services;
    }

    /// <summary>Registers what every origin of commands and of events needs.</summary>
    internal static void AddCommandExecutor(this IServiceCollection services)
    {
        services.AddMessaging();
        services.TryAddSingleton<CommandCallerResolver>();
        services.TryAddSingleton<CommandTargets>();
        services.TryAddSingleton<CommandExecutor>();
        services.TryAddSingleton<HungHandlers>();
        services.TryAddSingleton<RuntimeWarnings>();
        services.TryAddSingleton<IKeyedLocks, KeyedLockTable>();
        services.TryAddSingleton<EventTargetResolver>();
        services.TryAddSingleton<IEventTargets>(static provider => provider.GetRequiredService<EventTargetResolver>());
        services.TryAddSingleton<EventDeliveryDispatcher>();
        services.TryAddSingleton<HandlerSuccessRecorder>();
        services.TryAddScoped<EventHandlerPipeline>();
        services.TryAddScoped<IKeyLockedHandlerRunner, EventHandlerPipeline>();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupCheck, DeliveryAttributeCheck>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupCheck, FailureResponseStartupCheck>());
    }
}
