using Microsoft.AspNetCore.Mvc;

namespace Catga.AspNetCore;

/// <summary>Configures how requests are read and how errors map to HTTP responses.</summary>
public sealed class CatgaHttpOptions
{
    /// <summary>
    /// The HTTP status for each error code. Add your application's codes, or change the status of a built-in code.
    /// </summary>
    /// <value>
    /// Error codes that are not listed return status 500, except the <c>RunErrorCodes</c> of Catga.Jobs, which return
    /// 404, 409 or 410.
    /// </value>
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
        ["catga.unreadable_reply"] = 502,
        ["catga.no_leader"] = 503,
        ["catga.no_owner"] = 503,
        ["catga.state_lost"] = 503,
        ["catga.outcome_unknown"] = 504,
    };

    /// <summary>The value of the <c>Retry-After</c> header in 503 responses, in seconds.</summary>
    /// <value>Default: 1.</value>
    public int RetryAfterSeconds { get; set; } = 1;

    /// <summary>The name of the header that <see cref="IdempotencyKey"/> reads, such as <c>x-requestid</c>.</summary>
    /// <value>Default: <c>Idempotency-Key</c>.</value>
    public string IdempotencyHeader { get; set; } = IdempotencyKey.Header;

    /// <summary>How attributes such as <c>[Authorize]</c> on a request or its handler affect the endpoint.</summary>
    /// <value>Default: <see cref="EndpointAttributeMode.Default"/>, which logs each conflict.</value>
    public EndpointAttributeMode Attributes { get; set; }

    /// <summary>Customizes an error response, for example to add a link.</summary>
    /// <value>Default: null.</value>
    public Action<HttpContext, CatgaError, ProblemDetails>? CustomizeProblem { get; set; }

    /// <summary>The statuses of the errors that every handler and behavior can return.</summary>
    internal IEnumerable<int> CommonStatuses => new[]
    {
        CatgaErrorCodes.Invalid, CatgaErrorCodes.Unauthorized, CatgaErrorCodes.Forbidden, CatgaErrorCodes.NotFound,
        CatgaErrorCodes.Conflict, CatgaErrorCodes.Unavailable, CatgaErrorCodes.TimedOut,
    }.Where(StatusCodes.ContainsKey).Select(code => StatusCodes[code]);

    internal int StatusOf(CatgaError error) =>
        StatusCodes.TryGetValue(error.Code, out int status) ? status : StatusOfUnlisted(error.Code);

    // The codes of Catga.Jobs are not in the dictionary, because applications call Add for them, which would throw.
    private static int StatusOfUnlisted(string code) => code switch
    {
        "catga.run_not_found" => 404,

        // With 202, a client would read the problem details as the result.
        "catga.run_pending" or "catga.id_of_failed_run" => 409,
        "catga.run_stopped" or "catga.result_not_kept" => 410,
        _ => 500,
    };
}
