namespace Catga;

/// <summary>Describes why a request failed, with a stable code for programs and a message for people.</summary>
/// <param name="Code">
/// A stable, lowercase code, such as <c>catga.not_found</c>. Built-in codes: <see cref="CatgaErrorCodes"/>.
/// </param>
/// <param name="Message">A sentence that says what is wrong and, where possible, how to correct it.</param>
public sealed record CatgaError(string Code, string Message)
{
    /// <summary>The errors for each invalid field, keyed by field name.</summary>
    /// <value>Null when there are no details beyond <see cref="Message"/>.</value>
    public IReadOnlyDictionary<string, IReadOnlyList<string>>? Details { get; init; }

    /// <summary>Creates an error for a request that refers to something that does not exist.</summary>
    /// <param name="what">
    /// The missing item, such as <c>order 7</c>, or a whole sentence, such as <c>No such booking.</c>
    /// </param>
    /// <returns>An error with the code <see cref="CatgaErrorCodes.NotFound"/>.</returns>
    public static CatgaError NotFound(string what) =>
        new(CatgaErrorCodes.NotFound, IsSentence(what) ? what : $"There is no {what}.");

    /// <summary>Creates an error for a valid request that the current state does not allow.</summary>
    /// <param name="message">Why the current state does not allow the request.</param>
    /// <returns>An error with the code <see cref="CatgaErrorCodes.Conflict"/>.</returns>
    public static CatgaError Conflict(string message) => new(CatgaErrorCodes.Conflict, message);

    /// <summary>Creates an error for input with one or more invalid fields.</summary>
    /// <param name="details">
    /// The errors for each field, keyed by field name. List all invalid fields, not only the first.
    /// </param>
    /// <returns>An error with the code <see cref="CatgaErrorCodes.Invalid"/>.</returns>
    public static CatgaError Invalid(IReadOnlyDictionary<string, IReadOnlyList<string>> details) =>
        Invalid($"Not valid: {string.Join(", ", details.Keys.Select(name => name is "" ? "the request" : name))}.")
            with { Details = details };

    /// <summary>Creates an error for invalid input.</summary>
    /// <param name="message">What is wrong, and which input is valid.</param>
    /// <returns>An error with the code <see cref="CatgaErrorCodes.Invalid"/>.</returns>
    public static CatgaError Invalid(string message) => new(CatgaErrorCodes.Invalid, message);

    /// <summary>Creates an error for a caller that is not authenticated.</summary>
    /// <param name="message">Which credentials are missing or invalid.</param>
    /// <returns>An error with the code <see cref="CatgaErrorCodes.Unauthorized"/>.</returns>
    public static CatgaError Unauthorized(string message) => new(CatgaErrorCodes.Unauthorized, message);

    /// <summary>Creates an error for a caller that does not have permission.</summary>
    /// <param name="message">Which permission is missing.</param>
    /// <returns>An error with the code <see cref="CatgaErrorCodes.Forbidden"/>.</returns>
    public static CatgaError Forbidden(string message) => new(CatgaErrorCodes.Forbidden, message);

    /// <summary>Creates an error for a request that cannot be handled now, but may succeed later.</summary>
    /// <param name="message">Why the request cannot be handled now.</param>
    /// <returns>An error with the code <see cref="CatgaErrorCodes.Unavailable"/>.</returns>
    public static CatgaError Unavailable(string message) => new(CatgaErrorCodes.Unavailable, message);

    /// <summary>Creates an error that a retry cannot fix, so Catga dead-letters the message immediately.</summary>
    /// <remarks>An event handler throws this error in a <see cref="CatgaException"/>.</remarks>
    /// <param name="message">What is wrong with the message.</param>
    /// <returns>An error with the code <see cref="CatgaErrorCodes.Permanent"/>.</returns>
    public static CatgaError Permanent(string message) => new(CatgaErrorCodes.Permanent, message);

    /// <inheritdoc/>
    public override string ToString() => $"{Code}: {Message}";

    private static bool IsSentence(string text) => text is [var first, .., var last] && !char.IsLower(first)
        && (last is '.' or '!' or '\u3002'
            || text.StartsWith("No ", StringComparison.Ordinal)
            || text.StartsWith("There ", StringComparison.Ordinal)
            || text.EndsWith("not found", StringComparison.OrdinalIgnoreCase)
            || text.EndsWith("not exist", StringComparison.Ordinal));
}
