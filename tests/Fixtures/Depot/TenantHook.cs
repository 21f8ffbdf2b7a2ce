using Catga.Messaging;

namespace Depot;

/// <summary>Gives each stored message a header, which the routes show.</summary>
internal sealed class TenantHook : IContextHook
{
    public void Write(IDictionary<string, string> headers) => headers["x-tenant"] = "north";

    public void Restore(IReadOnlyDictionary<string, string> headers)
    {
        // No handler depends on the tenant.
    }
}
