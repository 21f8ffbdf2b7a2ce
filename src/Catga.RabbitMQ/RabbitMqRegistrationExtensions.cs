using Catga.Cluster;
using Catga.Messaging;
using Catga.Outbox;
using Catga.RabbitMQ.Connections;
using Catga.RabbitMQ.Formats;
using Catga.RabbitMQ.Receiving;
using Catga.RabbitMQ.Sending;
using Catga.Settings;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace Catga.RabbitMQ;

/// <summary>Connects a service to RabbitMQ.</summary>
public static class RabbitMqRegistrationExtensions
{
    private const int MaxOpenConfirms = 1_000;

    /// <summary>
    /// Publishes outbox messages to RabbitMQ, and handles messages from other services that are marked with
    /// <see cref="FromBusAttribute"/>.
    /// </summary>
    /// <remarks>Replaces any previously registered bus.</remarks>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Sets the broker address and other options.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddRabbitMq(
        this IServiceCollection services, Action<RabbitMqOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        if (configure is not null)
            services.Configure(configure);
        if (services.Any(service => service.ServiceType == typeof(BrokerConnection)))
            return services;

        // Each publish waits for a confirm, and the broker confirms many messages together. The application's options
        // are applied later.
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<OutboxRelayOptions>>(
            new ConfigureOptions<OutboxRelayOptions>(static relay =>
            {
                relay.Parallelism = MaxOpenConfirms;
                relay.Linger = TimeSpan.FromMilliseconds(50);
            })));
        services.AddMessageReceiver();
        services.AddOptions<MessageSerializerOptions>().PostConfigure<IOptions<RabbitMqOptions>>(
            static (messages, bus) => messages.BusLimit = bus.Value.MaxMessageBytes);
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<RabbitMqOptions>, RabbitMqOptionsValidator>());
        SettingsSection.AddTo<RabbitMqOptions>(services, "RabbitMq");
        ProcessPart.AddTo(services, ProcessPartKind.Broker, Describe);
        services.AddSingleton(new ExternalBus("RabbitMQ"));
        services.AddOptions<RabbitMqOptions>().ValidateOnStart();
        services.AddSingleton<IMessageFormat>(static provider =>
            provider.GetRequiredService<IOptions<RabbitMqOptions>>().Value.UsesMassTransit
                ? ActivatorUtilities.CreateInstance<MassTransitFormat>(provider)
                : ActivatorUtilities.CreateInstance<PlainFormat>(provider));
        services.AddSingleton<QueueTopology>();
        services.AddSingleton<ConsumedQueueRegistry>();
        services.AddSingleton<SiblingApplicationBindings>().AddSingleton<IBusQueueIdentity, BusQueueComparer>();
        services.AddSingleton<SharedServiceNameResolver>();
        services.AddSingleton<IStartupCheck, UnusedQueueOptionsCheck>();
        services.AddSingleton<IStartupCheck, DefaultQueueNameCheck>();
        services.AddSingleton<HandlerInvoker>();
        services.AddSingleton<PendingRetryTracker>();
        services.AddSingleton<RetryingMessageProcessor>();
        services.AddSingleton<PoisonMessageDetector>();
        services.AddSingleton<FailedMessageMover>();
        services.AddSingleton<IBrokerSessionParticipant, MessageConsumer>();
        services.AddSingleton<FailedMessageDescriber>();
        services.AddSingleton<FailedQueue>();
        services.AddSingleton<FailedMessageOperations>();
        services.AddTransient<IFailedDeliveries, TenantFailedDeliveries>();
        services.AddSingleton<BrokerConnection>();
        services.AddHostedService(static provider => provider.GetRequiredService<BrokerConnection>());
        return services.Replace(ServiceDescriptor.Singleton<IMessageBus, RabbitMqBus>());
    }

    /// <summary>Adds the <c>rabbitmq</c> health check, which fails while the service cannot send or receive.</summary>
    /// <remarks>
    /// Do not use it to decide whether a node receives requests, because the outbox keeps messages until the broker
    /// recovers.
    /// </remarks>
    /// <param name="builder">The health checks.</param>
    /// <returns>The same builder.</returns>
    public static IHealthChecksBuilder AddRabbitMqHealthCheck(this IHealthChecksBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.AddCheck<BrokerHealthCheck>(BrokerHealthCheck.Name);
    }

    private static string Describe(IServiceProvider services)
    {
        QueueTopology topology = services.GetRequiredService<QueueTopology>();
        string[] queues = [.. services.GetRequiredService<IMessageReceiver>().Messages.Select(topology.QueueOf)];
        string read = StartupReport.List(queues)
            + (services.GetRequiredService<SharedServiceNameResolver>().MayShareQueue
                ? ", unless its tables name a queue"
                : "");
        return $"RabbitMQ at {services.GetRequiredService<IOptions<RabbitMqOptions>>().Value.Broker.Authority}; "
            + (queues.Length == 0 ? "this process only sends" : $"this process reads {read}");
    }
}
