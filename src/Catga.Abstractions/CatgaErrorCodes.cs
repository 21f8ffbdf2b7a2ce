namespace Catga;

/// <summary>
/// The error codes that the mediator uses. The meaning of a code never changes. The cluster package defines additional
/// codes.
/// </summary>
public static class CatgaErrorCodes
{
    /// <summary>The result was never set: it is the default value of <see cref="CatgaResult{T}"/>.</summary>
    public const string Uninitialized = "catga.uninitialized";

    /// <summary>The input is invalid. The error details list each invalid field.</summary>
    public const string Invalid = "catga.invalid";

    /// <summary>The request refers to something that does not exist.</summary>
    public const string NotFound = "catga.not_found";

    /// <summary>The request is valid, but the current state does not allow it.</summary>
    public const string Conflict = "catga.conflict";

    /// <summary>
    /// The response is a failure in another library's result type, and does not specify an error kind.
    /// </summary>
    public const string Refused = "catga.refused";

    /// <summary>The caller is not authenticated.</summary>
    public const string Unauthorized = "catga.unauthorized";

    /// <summary>The caller does not have permission.</summary>
    public const string Forbidden = "catga.forbidden";

    /// <summary>The request cannot be handled now, but may succeed later.</summary>
    public const string Unavailable = "catga.unavailable";

    /// <summary>The handler took too long and was canceled.</summary>
    public const string TimedOut = "catga.timed_out";

    /// <summary>A handler on another node threw an exception. The exception itself is not sent to the caller.</summary>
    public const string HandlerFailed = "catga.handler_failed";

    /// <summary>A retry cannot succeed. The outbox and RabbitMQ dead-letter the message immediately.</summary>
    public const string Permanent = "catga.permanent";

    /// <summary>A holder with a newer fencing token has taken over. Nothing was written.</summary>
    public const string Fenced = "catga.fenced";
}
