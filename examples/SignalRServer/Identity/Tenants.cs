using System.Security.Claims;

namespace SignalRServer.Identity;

/// <summary>Keeps the devices, users and groups of different tenants apart.</summary>
internal static class Tenants
{
    public const string ClaimType = "tenant";

    /// <summary>Prefixes a name with the tenant of the user. The name of a tenant contains no slash.</summary>
    public static string InTenant(this ClaimsPrincipal user, string name) =>
        $"{user.FindFirstValue(ClaimType) ?? throw new InvalidOperationException("The user has no tenant.")}/{name}";
}
