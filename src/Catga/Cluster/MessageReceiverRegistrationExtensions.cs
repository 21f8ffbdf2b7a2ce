using Catga.Cluster.Receiving;
using Catga.Messaging;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster;

/// <summary>Registers what a bus needs to deliver messages in this process.</summary>
public static class MessageReceiverRegistrationExtensions
{
    /// <summary>
    /// Registers <see cref="IMessageReceiver"/>. In a cluster, the leader handles the commands that need it.
    /// </summary>
    /// <param name="services">The services.</param>
    /// <returns>The same services.</returns>
    public static IServiceCollection AddMessageReceiver(this IServiceCollection services)
    {
        services.AddMessaging();
        services.TryAddSingleton<CommandScope>();
        services.TryAddSingleton<IdentifiedReader>();
        services.TryAddSingleton<LocalCommandReceiver>();
        services.TryAddSingleton<IMessageReceiver, MessageReceiver>();
        return services;
    }
}
