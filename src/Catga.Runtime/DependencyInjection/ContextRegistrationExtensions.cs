using System.Diagnostics.CodeAnalysis;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.Execution;
using Catga.Messaging;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga;

/// <summary>Methods that propagate values, such as a tenant, from a request to all the work that it causes.</summary>
/// <remarks>Catga propagates at most 32 headers, with a total size of 8 KiB.</remarks>
public static class ContextRegistrationExtensions
{
    /// <summary>
    /// Adds headers to propagate from a received message to the commands and messages that its handlers send.
    /// </summary>
    /// <param name="services">The service collection.</param>
    /// <param name="names">The case-insensitive header names, such as <c>x-tenant-id</c>.</param>
    /// <returns>The same service collection.</returns>
    /// <exception cref="ArgumentException">A name is invalid or reserved.</exception>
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

    /// <summary>Lets the repeat of a command get its reply even if these context headers have other values.</summary>
    /// <remarks>
    /// Other headers count as content, so that one tenant never gets the reply of another. The correlation ID, the
    /// conversation ID and the trace can always change.
    /// </remarks>
    /// <param name="services">The service collection.</param>
    /// <param name="names">The case-insensitive header names, such as <c>x-request-id</c>.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AllowHeadersToChange(this IServiceCollection services, params string[] names)
    {
        ArgumentNullException.ThrowIfNull(names);
        foreach (string name in names)
            services.AddSingleton(new ChangingHeaderName(name));
        return services;
    }

    /// <summary>Registers a hook that writes scoped values to headers and restores them for handlers.</summary>
    /// <typeparam name="THook">The type of the hook. Each scope has its own instance.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <returns>The same service collection.</returns>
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

        var catalog = RouteCatalog.Of(services);
        catalog.Add(new OpenBehavior(typeof(ContextBehavior<,>), ServiceLifetime.Scoped, BuiltInBehaviors.Context)
        {
            Applies = static route => !route.IsInternal,
        });
        catalog.Add(
            new OpenBehavior(typeof(OwnerContextBehavior<,>), ServiceLifetime.Scoped, BuiltInBehaviors.OwnerContext)
            {
                DependsOnChain = true,
                Applies = route => Array.Exists(
                    catalog.BehaviorsOf(route, declaredOnly: true),
                    static part => part.Is(typeof(ForwardToOwnerBehavior<,>))),
            });
        return services;
    }
}
