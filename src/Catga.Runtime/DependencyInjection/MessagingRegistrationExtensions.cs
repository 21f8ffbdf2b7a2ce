using Catga.Cluster;
using Catga.Delivery;
using Catga.Dispatch;
using Catga.Messaging;
using Catga.Settings;
using Catga.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace Catga;

/// <summary>Methods that register the services for exchanging messages with other processes.</summary>
public static class MessagingRegistrationExtensions
{
    /// <summary>Registers the message names and serializer. Every bus and outbox calls this method.</summary>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddMessaging(this IServiceCollection services)
    {
        _ = RouteCatalog.Of(services);
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton<IMessageRegistry, MessageRegistry>();
        services.TryAddSingleton<IRequestRegistry, RequestRegistry>();
        services.TryAddSingleton<MessageSerializer>();
        services.TryAddSingleton<LostMemberCheck>();
        services.TryAddSingleton<CommandScope>();
        services.TryAddSingleton<WorkLogScopes>();
        services.TryAddSingleton(typeof(WorkLogger<>));
        services.TryAddSingleton<ContextHeaders>();
        services.TryAddSingleton(CreateWriter);
        services.TryAddSingleton<MessageReader>();
        services.TryAddScoped<ReceivedMessage>();
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<MessageSerializerOptions>, CoreOptionsValidator>());
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IPostConfigureOptions<MessageSerializerOptions>, RoundTripOptionsSetup>());
        SettingsSection.AddTo<MessageSerializerOptions>(services, "Messages");
        services.AddOptions<MessageSerializerOptions>().ValidateOnStart();
        return services;
    }

    /// <summary>
    /// Registers the name of a message that has no handler in this process, so that it can be published.
    /// </summary>
    /// <typeparam name="TMessage">
    /// The type of the message. A message that has a handler in this process needs no registration.
    /// </typeparam>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddMessage<TMessage>(this IServiceCollection services)
        where TMessage : INotification =>
        services.AddMessaging()
            .AddSingleton(new MessageWithoutLocalHandler(MessageNames.Of(typeof(TMessage)), typeof(TMessage)));

    /// <summary>
    /// Registers a bus that delivers messages to the notification handlers of this process, unless a bus is already
    /// registered.
    /// </summary>
    /// <remarks>This bus stores nothing. If a handler fails, the publisher must publish the message again.</remarks>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddInProcessMessageBus(this IServiceCollection services)
    {
        services.AddCommandExecutor();
        services.TryAddSingleton<IMessageBus, InProcessMessageBus>();
        return services;
    }

    private static MessageWriter CreateWriter(IServiceProvider provider)
    {
        CommandScope commands = provider.GetRequiredService<CommandScope>();
        return new(
            provider.GetRequiredService<IMessageRegistry>(),
            provider.GetRequiredService<MessageSerializer>(),
            provider.GetRequiredService<TimeProvider>())
        {
            FindHeaders = () => commands.Headers,
            LostMembers = provider.GetRequiredService<LostMemberCheck>(),
        };
    }
}
