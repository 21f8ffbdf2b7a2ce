using Microsoft.AspNetCore.Mvc;

namespace Catga.AspNetCore;

/// <summary>Decides how requests are read, and how errors become HTTP responses.</summary>
public sealed class CatgaHttpOptions
{
    /// <summary>
    /// The HTTP status for each error code. Add the codes of your application, or change the status of a built-in one.
    /// </summary>
    /// <value>An error with a code that is not in the list has the status 500.</value>
    public IDictionary<string, int> StatusCodes { get; } = new Dictionary<string, int>(StringComparer.Ordinal)
    {
        [CatgaErrorCodes.Invalid] = 400,
        [CatgaErrorCodes.Unauthorized] = 401,
        [CatgaErrorCodes.Forbidden] = 403,
        [CatgaErrorCodes.NotFound] = 404,
        [CatgaErrorCodes.Conflict] = 409,
        [CatgaErrorCodes.Fenced] = 409,
        [CatgaErrorCodes.Permanent] = 422,
        [CatgaErrorCodes.Refused] = 422,
        [CatgaErrorCodes.Unavailable] = 503,
        [CatgaErrorCodes.TimedOut] = 504,

        // These codes belong to Catga.Cluster.
        ["catga.too_large"] = 413,
        ["catga.not_leader"] = 421,
        ["catga.id_reused"] = 422,
        ["catga.unknown_message"] = 501,
        ["catga.no_leader"] = 503,
        ["catga.state_lost"] = 503,
        ["catga.outcome_unknown"] = 504,
    };

    /// <summary>The number of seconds in the header <c>Retry-After</c> of responses with the status 503.</summary>
    /// <value>Default: 1.</value>
    public int RetryAfterSeconds { get; set; } = 1;

    /// <summary>The name of the header that <see cref="IdempotencyKey"/> reads, such as <c>x-requestid</c>.</summary>
    /// <value>Default: <c>Idempotency-Key</c>.</value>
    public string IdempotencyHeader { get; set; } = IdempotencyKey.Header;

    /// <summary>What attributes such as <c>[Authorize]</c> on a request or its handler do to the endpoint.</summary>
    /// <value>Default: <see cref="EndpointAttributeMode.Default"/>, with which the log names each conflict.</value>
    public EndpointAttributeMode Attributes { get; set; }

    /// <summary>Whether a value with several meanings, such as the date <c>02/03/2026</c>, gets 400.</summary>
    /// <value>
    /// Default: null, which means true with the defaults of version 2, <c>UseDatabase</c> or <c>UseReplicatedStore</c>.
    /// Other programs get a warning, and refuse only what is most likely misread, such as the number <c>1,5</c>.
    /// </value>
    public bool? RefusesAmbiguousValues { get; set; }

    /// <summary>Changes the response for an error, for example to add a link.</summary>
    /// <value>Default: null.</value>
    public Action<HttpContext, CatgaError, ProblemDetails>? CustomizeProblem { get; set; }

    /// <summary>The statuses of the errors that every handler and behavior can return.</summary>
    internal IEnumerable<int> CommonStatuses => new[]
    {
        CatgaErrorCodes.Invalid, CatgaErrorCodes.Unauthorized, CatgaErrorCodes.Forbidden, CatgaErrorCodes.NotFound,
        CatgaErrorCodes.Conflict, CatgaErrorCodes.Unavailable, CatgaErrorCodes.TimedOut,
    }.Where(StatusCodes.ContainsKey).Select(code => StatusCodes[code]);

    internal int StatusOf(CatgaError error) => StatusCodes.TryGetValue(error.Code, out int status) ? status : 500;
}
