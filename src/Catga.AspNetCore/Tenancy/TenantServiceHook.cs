using Catga.Cluster;
using Catga.Messaging;
using Catga.Tenancy;

namespace Catga.AspNetCore.Tenancy;

/// <summary>Copies the tenant between a service of the application and its header.</summary>
internal sealed class TenantServiceHook<TService>(TService service, TenantServiceAccessors<TService> accessors)
    : IContextHook
    where TService : notnull
{
    public void Write(IDictionary<string, string> headers)
    {
        if (accessors.Read(service) is { Length: > 0 } id)
            headers[accessors.Header] = TenantStartupFilter.Require(id);
    }

    public void Restore(IReadOnlyDictionary<string, string> headers) =>
        accessors.Restore(service, headers.GetValueOrDefault(accessors.Header) is { Length: > 0 } id ? id : null);
}

/// <summary>The arguments of <c>AddTenantFromService</c>, and the root of the container.</summary>
internal sealed record TenantServiceAccessors<TService>(
    string Header, Func<TService, string?> Read, Action<TService, string?> Restore, IServiceProvider Root)
    where TService : notnull
{
    /// <summary>Creates the <see cref="CurrentTenant"/> of a scope, which reads that scope's service.</summary>
    internal CurrentTenant CreateCurrent(IServiceProvider scope) =>
        new(Root.GetRequiredService<CommandScope>(), Root.GetRequiredService<TenantDeclaration>())
        {
            LacksScope = ReferenceEquals(scope, Root),
            ReadService = () => !ReferenceEquals(scope, Root)
                ? Read(scope.GetRequiredService<TService>())
                : throw new InvalidOperationException(
                    $"The tenant comes from the {typeof(TService).Name} of a scope, but CurrentTenant was resolved "
                    + "outside a scope, for example by a singleton or a pooled DbContext. Resolve it in the scope."),
        };
}
