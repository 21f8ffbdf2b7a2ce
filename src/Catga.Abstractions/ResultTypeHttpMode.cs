namespace Catga;

/// <summary>How an endpoint converts a result type to HTTP. See <see cref="RecognizeResultTypeAttribute"/>.</summary>
public enum ResultTypeHttpMode
{
    /// <summary>
    /// A success returns its value with 200, or 204 without one. Ardalis.Result's <c>Created</c> returns 201 with its
    /// <c>Location</c>, and its <c>NoContent</c> returns 204. A failure returns problem details.
    /// </summary>
    Value = 0,

    /// <summary>Like <see cref="Value"/>, but problem details list the ErrorOr codes in <c>errorCodes</c>.</summary>
    Detailed = 1,

    /// <summary>Successes and failures return the whole object with 200, through its JSON converter if any.</summary>
    WholeObject = 2,
}
