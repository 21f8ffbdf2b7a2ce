using System.Security.Claims;

namespace Catga.Inbox;

/// <summary>Finds the claims that identify a user.</summary>
internal static class UserIdentity
{
    private static readonly string[] OtherIds = ["oid", ClaimTypes.Email, "email"];

    // These claims change when a client renews its token between two attempts, so ignore them.
    private static readonly string[] PerTokenClaims = ["exp", "iat", "nbf", "jti", "auth_time", "nonce", "sid"];

    internal static IEnumerable<Claim> ClaimsOf(ClaimsPrincipal user) =>
        user.Identities.Where(identity => identity.IsAuthenticated).SelectMany(identity => identity.Claims)
            .Where(claim => claim.Value.Length > 0);

    // ASP.NET Core Identity uses the first type for the id of a user, and OpenID Connect the second one.
    internal static Claim? IdOf(ClaimsPrincipal user) =>
        ClaimsOf(user).FirstOrDefault(claim => claim.Type == ClaimTypes.NameIdentifier)
        ?? ClaimsOf(user).FirstOrDefault(claim => claim.Type == "sub")
        ?? ClaimsOf(user).FirstOrDefault(claim => claim.Type == claim.Subject?.NameClaimType);

    /// <summary>Returns a text that is unique to a user; null if the user is anonymous. Stores keep its hash.</summary>
    internal static string? Describe(ClaimsPrincipal user)
    {
        Claim[] all = [.. ClaimsOf(user)];
        Claim? id = IdOf(user) ?? Array.Find(all, claim => OtherIds.Contains(claim.Type));
        IEnumerable<Claim> claims = id is null ? all.Where(claim => !PerTokenClaims.Contains(claim.Type)) : [id];
        return all.Length == 0 ? null : string.Join(' ', claims
            .Select(claim => $"{claim.Issuer} {claim.Type} {claim.Value.Length} {claim.Value}")
            .Order(StringComparer.Ordinal));
    }
}
