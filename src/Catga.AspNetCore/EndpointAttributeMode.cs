namespace Catga.AspNetCore;

/// <summary>Specifies how the attributes of a request and its handler affect the mapped endpoint.</summary>
public enum EndpointAttributeMode
{
    /// <summary>Same as <see cref="Restrict"/>, and logs each conflict.</summary>
    Default,

    /// <summary>
    /// Attributes apply unless they remove a requirement of the endpoint, its groups or the application.
    /// </summary>
    Restrict,

    /// <summary>
    /// Attributes apply as in minimal APIs, but never override the endpoint's own <c>RequireAuthorization()</c>.
    /// </summary>
    Override,

    /// <summary>No attributes apply, not even <c>[Authorize]</c>. The application checks them itself.</summary>
    Ignore,
}
