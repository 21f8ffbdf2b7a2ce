using System.Diagnostics.CodeAnalysis;
using Catga.AspNetCore.Tenancy;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.Messaging;
using Catga.Tenancy;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.AspNetCore;

/// <summary>Methods that declare the tenant. Call one of them.</summary>
/// <remarks>
/// The tenant then travels with all the work that a request causes, and <see cref="CurrentTenant"/> returns it. Each
/// tenant has its own message IDs, idempotency keys, run IDs, timers, saved jobs and batches.
/// </remarks>
public static class TenantRegistrationExtensions
{
    /// <summary>Takes the tenant of an HTTP request from a claim of its user.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="claimType">The type of the claim, such as <c>tenant</c>.</param>
    /// <param name="header">The context header that carries the tenant. A client cannot set it.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddTenantFromClaim(
        this IServiceCollection services, string claimType, string header = TenantDeclaration.DefaultHeader)
    {
        ArgumentException.ThrowIfNullOrEmpty(claimType);
        return services.Declare(header, TenantSource.Claim, request => ReadClaim(request, claimType));
    }

    /// <summary>Takes the tenant of an HTTP request from one of its headers.</summary>
    /// <remarks>Any client can set the header, so use this method only behind a gateway that checks it.</remarks>
    /// <param name="services">The service collection.</param>
    /// <param name="header">The HTTP header, which is also the context header that carries the tenant.</param>
    /// <returns>The same service collection.</returns>
    public static IServiceCollection AddTenantFromHeader(
        this IServiceCollection services, string header = TenantDeclaration.DefaultHeader) =>
        services.Declare(header, TenantSource.Header, request => request.Request.Headers[header]);

    /// <summary>Takes the tenant from a service of the application, and restores it there for handlers.</summary>
    /// <typeparam name="TService">The service, which you register, usually as a scoped service.</typeparam>
    /// <param name="services">The service collection.</param>
    /// <param name="read">Returns the tenant in the service, or null if it has none.</param>
    /// <param name="restore">Sets the tenant in a new scope, before the handler and its services are created.</param>
    /// <param name="header">The context header that carries the tenant.</param>
    /// <returns>The same service collection.</returns>
    [RequiresDynamicCode(OpenBehavior.NeedsJit)]
    [RequiresUnreferencedCode(OpenBehavior.NeedsJit)]
    public static IServiceCollection AddTenantFromService<TService>(
        this IServiceCollection services,
        Func<TService, string?> read,
        Action<TService, string?> restore,
        string header = TenantDeclaration.DefaultHeader)
        where TService : notnull
    {
        ArgumentNullException.ThrowIfNull(read);
        ArgumentNullException.ThrowIfNull(restore);
        return services
            .Declare(
                header, TenantSource.Service, request => read(request.RequestServices.GetRequiredService<TService>()))
            .AddSingleton(root => new TenantServiceAccessors<TService>(header, read, restore, root))
            .Replace(ServiceDescriptor.Transient(
                static scope => scope.GetRequiredService<TenantServiceAccessors<TService>>().CreateCurrent(scope)))
            .AddContextHook<TenantServiceHook<TService>>();
    }

    private static IServiceCollection Declare(
        this IServiceCollection services, string header, TenantSource source, Func<HttpContext, string?> read)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(header);
        if (ContextHeaders.CheckName(header) is { } problem)
            throw new ArgumentException(problem, nameof(header));
        if (services.Any(static service => service.ServiceType == typeof(TenantDeclaration)))
            throw new InvalidOperationException("The tenant is already declared. Call only one AddTenantFrom method.");

        TenantDeclaration tenants = new(header, source);
        return services.AddMessaging()
            .AddSingleton(tenants)
            .AddSingleton(provider => new CurrentTenant(provider.GetRequiredService<CommandScope>(), tenants))
            .AddSingleton<IStartupFilter>(
                provider => new TenantStartupFilter(provider.GetRequiredService<CommandScope>(), tenants, read));
    }

    private static string? ReadClaim(HttpContext request, string type) =>
        request.User.FindAll(type).Select(claim => claim.Value).Distinct(StringComparer.Ordinal).ToArray() switch
        {
            [] => null,
            [var only] => only,
            _ => throw new CatgaException(CatgaError.Forbidden(
                $"The user has several values of the claim '{type}', so the tenant is ambiguous. Choose one with "
                + "CurrentTenant.Enter, or declare the tenant with AddTenantFromService.")),
        };
}
