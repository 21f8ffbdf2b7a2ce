using Catga.Messaging;


namespace Catga.Tenancy;

/// <summary>The tenant of an HTTP request. It is read on use, because any middleware can authenticate a user.</summary>
internal abstract class RequestTenant(string header)
{
    /// <summary>The tenant; empty if the request has none.</summary>
    internal abstract string Id { get; }

    /// <summary>Adds the tenant to headers that have none.</summary>
    internal IReadOnlyDictionary<string, string> AddTo(IReadOnlyDictionary<string, string> headers)
    {
        if (Tenant.FindId(headers, header) is { Length: > 0 })
            return headers;

        Dictionary<string, string> all = MessageHeaders.Join(headers);
        all[header] = Id;
        return all;
    }
}
