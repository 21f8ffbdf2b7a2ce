namespace Catga;

/// <summary>
/// The error codes that the mediator itself uses. A code never changes its meaning. The cluster package has more codes.
/// </summary>
public static class CatgaErrorCodes
{
    /// <summary>The result was never set: it is the default value of <see cref="CatgaResult{T}"/>.</summary>
    public const string Uninitialized = "catga.uninitialized";

    /// <summary>The input is not valid. The details of the error list each invalid field.</summary>
    public const string Invalid = "catga.invalid";

    /// <summary>The request refers to something that does not exist.</summary>
    public const string NotFound = "catga.not_found";

    /// <summary>The request is valid, but the current state does not allow it.</summary>
    public const string Conflict = "catga.conflict";

    /// <summary>The response is a failure of another library's result type, which names no kind of error.</summary>
    public const string Refused = "catga.refused";

    /// <summary>The caller is not authenticated.</summary>
    public const string Unauthorized = "catga.unauthorized";

    /// <summary>The caller does not have permission.</summary>
    public const string Forbidden = "catga.forbidden";

    /// <summary>The request cannot be handled now, but may succeed later.</summary>
    public const string Unavailable = "catga.unavailable";

    /// <summary>The handler took too long and was cancelled.</summary>
    public const string TimedOut = "catga.timed_out";

    /// <summary>A handler on another node threw an exception. The exception itself is not sent to the caller.</summary>
    public const string HandlerFailed = "catga.handler_failed";

    /// <summary>No retry can help. The outbox and RabbitMQ dead-letter the message at once.</summary>
    public const string Permanent = "catga.permanent";

    /// <summary>A holder with a newer fencing token has taken over. Nothing was written.</summary>
    public const string Fenced = "catga.fenced";
}
