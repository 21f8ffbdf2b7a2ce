using Catga.Cluster;
using Catga.Inbox;
using Catga.Settings;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace Catga;

/// <summary>Methods that register the inbox.</summary>
public static class InboxRegistrationExtensions
{
    /// <summary>Registers an inbox that stores its replies in the memory of this process.</summary>
    /// <remarks>
    /// The replies are lost when the process ends. They are not part of any transaction, and other processes cannot see
    /// them. <see cref="InMemoryInboxOptions"/> sets how many replies are stored and for how long.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddInMemoryInbox(this IServiceCollection services)
    {
        services.AddMessaging();
        services.TryAddSingleton<CommandCallerResolver>();
        services.TryAddSingleton<IInboxStore, InMemoryInboxStore>();
        services.TryAddEnumerable(
            ServiceDescriptor.Singleton<IValidateOptions<InMemoryInboxOptions>, CoreOptionsValidator>());
        SettingsSection.AddTo<InMemoryInboxOptions>(services, "InMemoryInbox");
        services.AddOptions<InMemoryInboxOptions>().ValidateOnStart();
        return services;
    }
}
