using Catga.Messaging;

namespace Catga.AspNetCore.Tenancy;

/// <summary>Copies the tenant between a service of the application and its header.</summary>
internal sealed class TenantServiceHook<TService>(TService service, TenantServiceAccessors<TService> accessors)
    : IContextHook
{
    public void Write(IDictionary<string, string> headers)
    {
        if (accessors.Read(service) is { Length: > 0 } id)
            headers[accessors.Header] = id;
    }

    public void Restore(IReadOnlyDictionary<string, string> headers) =>
        accessors.Restore(service, headers.GetValueOrDefault(accessors.Header) is { Length: > 0 } id ? id : null);
}

/// <summary>The arguments of <c>AddTenantFromService</c>.</summary>
internal sealed record TenantServiceAccessors<TService>(
    string Header, Func<TService, string?> Read, Action<TService, string?> Restore);
