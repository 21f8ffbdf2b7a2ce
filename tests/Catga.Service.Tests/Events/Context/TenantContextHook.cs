using Catga.Messaging;

namespace Catga.Service.Tests.Events.Context;

/// <summary>The tenant of a scope. The application's middleware sets it for a request.</summary>
internal sealed class Tenant
{
    public string? Id { get; set; }
}

internal sealed class TenantContextHook(Tenant tenant) : IContextHook
{
    public void Write(IDictionary<string, string> headers)
    {
        if (tenant.Id is not null)
            headers["x-tenant-id"] = tenant.Id;
    }

    public void Restore(IReadOnlyDictionary<string, string> headers) =>
        tenant.Id = headers.GetValueOrDefault("x-tenant-id");
}
