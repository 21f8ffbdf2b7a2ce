using System.Security.Cryptography;
using System.Text;

namespace Catga.Tenancy;

/// <summary>The application's declaration of its tenants. Without this service, it has none.</summary>
/// <remarks>
/// The tenant travels as a context header. An HTTP request that lacks its tenant gets the empty one, so that neither
/// it nor the work that it causes can see the work of others. Code without the header sees everything.
/// </remarks>
/// <param name="Header">The name of the context header.</param>
/// <param name="Source">Where the tenant of an HTTP request comes from.</param>
internal sealed record TenantDeclaration(string Header, TenantSource Source)
{
    internal const string DefaultHeader = "x-tenant-id";
    internal const int MaxLength = 256;

    internal static string Rule { get; } =
        $"A tenant ID has at most {MaxLength} characters, and neither begins nor ends with white space.";

    internal static bool IsValid(string id) => id.Length <= MaxLength && id.AsSpan().Trim().Length == id.Length;

    /// <summary>Returns the tenant in some headers; null if they have none.</summary>
    internal Tenant? Find(IReadOnlyDictionary<string, string>? headers) =>
        Tenant.FindId(headers, Header) is { } id ? new(Header, id) : null;
}

internal enum TenantSource
{
    Claim,
    Header,
    Service,
}

/// <summary>A tenant, together with the name of the header that carries it.</summary>
internal sealed record Tenant(string Header, string Id)
{
    /// <summary>Reads the header. Stored headers have lost their case-insensitive comparer.</summary>
    internal static string? FindId(IReadOnlyDictionary<string, string>? headers, string header) =>
        headers?.GetValueOrDefault(header)
        ?? headers?.FirstOrDefault(each => each.Key.Equals(header, StringComparison.OrdinalIgnoreCase)).Value;

    /// <summary>Derives a tenant's own ID from one that others can also choose. Stores keep the result.</summary>
    internal static Guid Derive(string? tenant, Guid id) =>
        new(SHA256.HashData(Encoding.UTF8.GetBytes($"tenant {id} {tenant?.Length} {tenant}")).AsSpan(0, 16));

    internal bool IsIn(IReadOnlyDictionary<string, string>? headers) => FindId(headers, Header) == Id;
}
