using Catga.Cluster.Forwarding.Receiving;
using Catga.Cluster.Leadership;
using Catga.Cluster.Owners;
using Catga.Dispatch;
using Catga.Messaging;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.Cluster.DependencyInjection;

/// <summary>Registers the keys that application code claims for <c>[ForwardToOwner]</c> commands.</summary>
public static class OwnerRegistrationExtensions
{
    /// <summary>Registers <see cref="IKeyClaims{TState}"/>. Call it on nodes that claim keys or send to them.</summary>
    /// <remarks>You must also register a cluster, before or after this call.</remarks>
    /// <typeparam name="TState">What the handlers work with, such as the connection of a device.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="name">
    /// The name that identifies the claims across nodes: 1 to 100 characters, without slashes. Default: the type name.
    /// If you rename the type, pass its former name; otherwise, old and new nodes do not find each other's keys.
    /// </param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentException">The name is invalid, or the name or type is already registered.</exception>
    public static IServiceCollection AddKeyClaims<TState>(this IServiceCollection services, string? name = null)
        where TState : class
    {
        ArgumentNullException.ThrowIfNull(services);
        ClaimDefinition added = new(name ?? typeof(TState).Name, typeof(TState));
        KeyedTaskRegistrationExtensions.CheckName("claim", added.Name);
        ClaimDefinition[] others =
        [
            .. services.Where(service => service.ServiceType == typeof(ClaimDefinition))
                .Select(service => (ClaimDefinition)service.ImplementationInstance!),
        ];
        if (others.Contains(added))
            return services;
        if (Array.Find(others, other => other.Name == added.Name || other.Type == added.Type) is { } same)
        {
            throw new ArgumentException(
                $"{same.Type} is already registered with the name '{same.Name}'. Give each type one unique name.",
                nameof(name));
        }

        if (others.Length == 0)
            AddHost(services);
        return services.AddSingleton(added).AddSingleton<IKeyClaims<TState>>(
            provider => new KeyClaims<TState>(provider.GetRequiredService<ClaimHost>(), added.Name));
    }

    /// <summary>Registers what every node needs to send a command to an owner.</summary>
    internal static void AddOwners(this IServiceCollection services)
    {
        RouteCatalog catalog = RouteCatalog.Of(services);
        services.TryAddSingleton(
            _ => new OwnedKeys { HaveHandlers = ForwardToOwnerAttributeReader.FindRoutes(catalog).Any() });
        services.TryAddSingleton<ForwardToOwnerAttributeReader>();
        services.TryAddSingleton<OwnerDirectory>();
        services.TryAddSingleton<IKeyOwnerRouter, KeyOwnerRouter>();
        services.TryAddSingleton(typeof(IOwnedKey<>), typeof(OwnedKeyAccessor<>));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupCheck, OwnerForwardingSetupCheck>());
    }

    private static void AddHost(IServiceCollection services)
    {
        services.AddKeyOptions();
        services.AddSingleton(static provider => ActivatorUtilities.CreateInstance<ClaimHost>(
            provider, KeyedTaskRegistrationExtensions.CreateParts(provider, "AddKeyClaims()")));

        // With factories, the host is the first to fail without a cluster, and its error names the missing call.
        services.AddSingleton(static provider => ActivatorUtilities.CreateInstance<ClaimMonitor>(provider));
        services.AddHostedService(static provider =>
            ActivatorUtilities.CreateInstance<ClaimDrain>(provider, provider.GetRequiredService<ClaimHost>()));
        services.AddHostedService(static provider =>
            ActivatorUtilities.CreateInstance<ActiveClaimsGauge>(provider, provider.GetRequiredService<ClaimHost>()));
        services.AddRequestHandler<YieldKeys, bool[], ClaimHost>();
        services.AddSingleton<IShutdownHandOverParticipant>(
            static provider => provider.GetRequiredService<ClaimHost>());
        services.AddSingleton<IStartupCheck>(static provider => provider.GetRequiredService<ClaimHost>());
        services.Configure<MessageSerializerOptions>(
            static options => options.Json.TypeInfoResolverChain.Insert(0, ClaimJson.Default));
    }
}
