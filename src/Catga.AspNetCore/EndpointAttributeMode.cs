namespace Catga.AspNetCore;

/// <summary>Says what the attributes of a request and of its handler do to the mapped endpoint.</summary>
public enum EndpointAttributeMode
{
    /// <summary>
    /// <see cref="Restrict"/>. With <c>UseDatabase</c> or <c>UseReplicatedStore</c> and the defaults of version 1,
    /// <see cref="Override"/>.
    /// </summary>
    Default,

    /// <summary>They apply, unless they lift a demand of the endpoint, of its groups or of the application.</summary>
    Restrict,

    /// <summary>
    /// They apply as in minimal APIs, but none opens an endpoint that itself has <c>RequireAuthorization()</c>.
    /// </summary>
    Override,

    /// <summary>They do not apply, not even <c>[Authorize]</c>, because the application checks them itself.</summary>
    Ignore,
}
