using System.Diagnostics.CodeAnalysis;
using Catga.Dispatch;
using Catga.Execution;
using Catga.Messaging;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga;

/// <summary>Methods that let values such as a tenant travel from a request to everything that it causes.</summary>
/// <remarks>At most 32 headers travel, with 8 KiB together.</remarks>
public static class ContextRegistrationExtensions
{
    /// <summary>
    /// Names headers that pass from a received message to the commands and messages that its handlers send.
    /// </summary>
    /// <param name="services">The services.</param>
    /// <param name="names">The names, such as <c>x-tenant-id</c>. They ignore case.</param>
    /// <returns>The same services.</returns>
    /// <exception cref="ArgumentException">A name is not valid, or is reserved.</exception>
    public static IServiceCollection AddContextHeaders(this IServiceCollection services, params string[] names)
    {
        ArgumentNullException.ThrowIfNull(names);
        services.AddMessaging();
        foreach (string name in names)
        {
            if (ContextHeaders.CheckName(name) is { } problem)
                throw new ArgumentException(problem, nameof(names));

            services.AddSingleton(new ContextHeaderName(name));
        }

        return services;
    }

    /// <summary>Registers a hook that writes values of a scope into headers, and restores them for handlers.</summary>
    /// <typeparam name="THook">The hook. Each scope has its own.</typeparam>
    /// <param name="services">The services.</param>
    /// <returns>The same services.</returns>
    [RequiresDynamicCode(OpenBehavior.NeedsJit)]
    [RequiresUnreferencedCode(OpenBehavior.NeedsJit)]
    public static IServiceCollection AddContextHook<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] THook>(
        this IServiceCollection services)
        where THook : class, IContextHook
    {
        services.AddMessaging().TryAddEnumerable(ServiceDescriptor.Scoped<IContextHook, THook>());
        if (services.Any(static service => service.ServiceType == typeof(ContextBehavior<,>)))
            return services;

        RouteCatalog.Of(services).Add(
            new OpenBehavior(typeof(ContextBehavior<,>), ServiceLifetime.Scoped, BehaviorOrder.Forward - 1)
            {
                Applies = static route => !route.IsInternal,
            });
        return services;
    }
}
