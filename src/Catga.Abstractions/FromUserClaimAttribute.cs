namespace Catga;

/// <summary>
/// Binds a request member to the authenticated user's ID or to another claim. An endpoint mapped with <c>MapPost</c> or
/// a related method sets the member and ignores any value that the client sends.
/// </summary>
/// <remarks>
/// The value is part of the request, so it is also available on the leader and in a queue. If the claim is missing, the
/// endpoint returns 401 or 403, unless the member is nullable.
/// </remarks>
/// <param name="claimType">The claim type; null for the user ID.</param>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
public sealed class FromUserClaimAttribute(string? claimType = null) : Attribute
{
    /// <summary>The type of the claim.</summary>
    /// <value>
    /// Default: null, which uses the first available of <c>NameIdentifier</c>, <c>sub</c> and the user name.
    /// </value>
    public string? ClaimType => claimType;
}
