using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;

namespace Catga.AspNetCore.Binding;

/// <summary>Explains to a client what is wrong with its request.</summary>
internal static partial class BindingErrorFactory
{
    internal const string NoBody = "The request body is required and must be a JSON object.";

    /// <summary>The maximum number of errors in a response.</summary>
    internal const int MaxErrors = 100;

    private const int MaxTextLength = 500;

    [GeneratedRegex("'(?<name>[^']+)'(?=[^:]*$)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 1000)]
    private static partial Regex QuotedName { get; }

    // System.Text.Json reveals only in its messages that the rejected value was null.
    [GeneratedRegex(
        "doesn't allow (setting )?null|token type 'Null'", RegexOptions.ExplicitCapture,
        matchTimeoutMilliseconds: 1000)]
    private static partial Regex NullRejected { get; }

    internal static BadHttpRequestException Of(CatgaError error) =>
        new(error.Message, StatusCodes.Status400BadRequest, new CatgaException(error));

    internal static CatgaError Of(IEnumerable<(string Field, string Sentence)> problems)
    {
        (string Field, string Sentence)[] first = [.. problems.Take(MaxErrors + 1)];
        CatgaError error = CatgaError.Invalid(first.Take(MaxErrors)
            .GroupBy(problem => Shorten(problem.Field), StringComparer.Ordinal)
            .ToDictionary(
                field => field.Key,
                IReadOnlyList<string> (field) => [.. field.Select(problem => Shorten(problem.Sentence))],
                StringComparer.Ordinal));
        return first.Length > MaxErrors
            ? error with { Message = $"{error.Message} Only the first {MaxErrors} errors are listed." }
            : error;
    }

    /// <summary>Truncates client input. A name can be as long as the whole body.</summary>
    internal static string Shorten(string text) =>
        text.Length <= MaxTextLength ? text : string.Concat(text.AsSpan(0, MaxTextLength), "...");

    /// <summary>Explains a missing value. <paramref name="expected"/> is null if its format is not known.</summary>
    internal static string Missing(string field, ValueLocation location, string? expected) => $"{field} is missing."
        + location switch
        {
            ValueLocation.Route => " Send it in the path.",
            ValueLocation.Query => " Send it in the query string.",
            ValueLocation.Header => " Send it as a header.",
            ValueLocation.Form => " Send it as a form field.",
            ValueLocation.Body => " Send it in the JSON body.",
            ValueLocation.WholeBody => " Send it as the body.",
            _ => "",
        }
        + Require(expected);

    internal static string WrongValue(string field, string? expected) => expected is null
        ? $"{Shorten(field)} has a value of the wrong type or size."
        : $"{Shorten(field)} must be {expected}.";

    internal static string Null(string field, string? expected) => $"{field} must not be null.{Require(expected)}";

    internal static string Repeated(string field) => $"{field} is specified more than once. Send only one value.";

    internal static string UnknownMember(string field, IReadOnlyCollection<string> valid) =>
        $"{Shorten(field)} is not a member of the request."
        + (valid.Count == 0 ? "" : $" The valid names are {ValueFormat.List(valid)}.");

    internal static CatgaError WrongBody(JsonTypeInfo? type) =>
        CatgaError.Invalid($"The request body must be {JsonFormatDescriber.DescribeBody(type)}.");

    internal static CatgaError NotJson(JsonException failure)
    {
        // For an invalid literal, the reader's message quotes the rest of the body, which can contain secrets.
        // Other messages end with the position, or with advice for the author of the server.
        string reason = failure.Message.Contains("invalid JSON literal", StringComparison.Ordinal)
            ? "Text must be in double quotes, except for true, false and null"
            : Shorten(failure.Message).Split(
                [" LineNumber:", " Path:", " which is not supported in this mode", " Expected the input to start"],
                StringSplitOptions.None)[0];
        return CatgaError.Invalid(
            $"The request body is not valid JSON: line {failure.LineNumber + 1}, byte "
            + $"{failure.BytePositionInLine + 1}. {reason.TrimEnd('.')}.");
    }

    /// <summary>
    /// Whether System.Text.Json has rejected a value. It throws a <see cref="NotSupportedException"/> with a path if it
    /// cannot create the object, for example because the client has not specified the derived type.
    /// </summary>
    internal static bool IsOfJson(Exception failure) =>
        failure is JsonException || (failure is NotSupportedException && PathIn(failure.Message) is not null);

    /// <summary>Explains why JSON cannot be read.</summary>
    /// <param name="failure">The exception of System.Text.Json.</param>
    /// <param name="type">The type that was read, or null if it is not known.</param>
    /// <param name="member">The name of the value that was read. It is empty for the whole body.</param>
    internal static CatgaError Explain(Exception failure, JsonTypeInfo? type, string member = "")
    {
        // The reader has its own exception type for text that is not JSON. The outer message can be from a converter.
        if (failure is JsonException { InnerException: JsonException syntax } && IsOfReader(syntax))
            return NotJson(syntax);

        // The path begins with "$", which the client does not know. A truncated path leads to no type.
        string whole = (failure is JsonException json ? json.Path : PathIn(failure.Message)) ?? "";
        type = whole.Length <= MaxTextLength ? type : null;
        string path = Shorten(whole).TrimStart('$');
        string field = member.Length == 0 ? path.TrimStart('.') : member + path;
        string?[] steps = JsonFormatDescriber.StepsOf(path);

        // System.Text.Json lists missing members only in its message: "… including: 'name', 'price'."
        int end = failure.Message.IndexOf(" Path:", StringComparison.Ordinal);
        string reason = end < 0 ? failure.Message : failure.Message[..end];
        int list = reason.IndexOf("including: ", StringComparison.Ordinal);
        if (list >= 0 && reason.StartsWith("JSON deserialization for type", StringComparison.Ordinal))
        {
            return Of(
                from match in QuotedName.Matches(Shorten(reason[list..]))
                let name = match.Groups["name"].Value
                let missing = field.Length == 0 ? name : $"{field}.{name}"
                select (missing, Missing(missing, ValueLocation.Body, Describe(type, [.. steps, name]))));
        }

        if (failure.GetBaseException() is DecoderFallbackException)
            return field.Length == 0 ? NotUtf8("The request body") : Of([(field, NotUtf8(field).Message)]);
        return field.Length == 0 ? WrongBody(type) : Of([(field, ExplainValue(failure, type, field, steps))]);
    }

    private static bool IsOfReader(JsonException failure) =>
        failure.GetType() != typeof(JsonException) && failure.GetType().Assembly == typeof(JsonException).Assembly;

    private static string ExplainValue(Exception failure, JsonTypeInfo? type, string field, string?[] steps)
    {
        if (failure.Message.StartsWith("Duplicate propert", StringComparison.Ordinal))
            return Repeated(field);
        if (type is not null && JsonFormatDescriber.FindValidNames(type, steps) is { } valid)
            return UnknownMember(field, valid);
        return NullRejected.IsMatch(Shorten(failure.GetBaseException().Message))
            ? Null(field, Describe(type, steps))
            : WrongValue(field, Describe(type, steps));
    }

    private static CatgaError NotUtf8(string subject) => CatgaError.Invalid(
        $"{subject} is not valid UTF-8. Send the body in UTF-8, or add its charset to the Content-Type header.");

    private static string? Describe(JsonTypeInfo? type, string?[] steps) =>
        type is null ? null : JsonFormatDescriber.Describe(type, steps);

    private static string Require(string? expected) => expected is null ? "" : $" It must be {expected}.";

    private static string? PathIn(string message)
    {
        const string Label = " Path: ";
        int start = message.IndexOf(Label, StringComparison.Ordinal);
        int end = message.LastIndexOf(" | LineNumber:", StringComparison.Ordinal);
        return start >= 0 && end > start ? message[(start + Label.Length)..end] : null;
    }
}
