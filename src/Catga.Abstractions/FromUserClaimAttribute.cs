namespace Catga;

/// <summary>
/// Gives a member of a request the id of the authenticated user, or another claim. An endpoint of <c>MapPost</c> or of
/// its siblings sets the member, and ignores what a client sends for it.
/// </summary>
/// <remarks>
/// The value is part of the request, so it also arrives on the leader and in a queue. Without a value, the answer is
/// 401 or 403, unless the member can be null.
/// </remarks>
/// <param name="claimType">The type of the claim; null for the id of the user.</param>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
public sealed class FromUserClaimAttribute(string? claimType = null) : Attribute
{
    /// <summary>The type of the claim.</summary>
    /// <value>Default: null, which takes the first of <c>NameIdentifier</c>, <c>sub</c> and the user's name.</value>
    public string? ClaimType => claimType;
}
