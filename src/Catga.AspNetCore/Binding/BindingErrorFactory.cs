using System.Text.Json;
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

    internal static string Missing(string field) => $"{field} is missing.";

    internal static string WrongValue(string field) => $"{Shorten(field)} has a value of the wrong type or size.";

    internal static CatgaError NotJson(JsonException failure) => CatgaError.Invalid(
        $"The request body is not valid JSON: line {failure.LineNumber + 1}, byte {failure.BytePositionInLine + 1}.");

    /// <summary>
    /// Whether System.Text.Json has rejected a value. It throws a <see cref="NotSupportedException"/> with a path if it
    /// cannot create the object, for example because the client has not specified the derived type.
    /// </summary>
    internal static bool IsOfJson(Exception failure) =>
        failure is JsonException || (failure is NotSupportedException && PathIn(failure.Message) is not null);

    /// <summary>Explains why the JSON of a member, or of the body if the member is null, cannot be read.</summary>
    internal static CatgaError Explain(Exception failure, string? member = null)
    {
        // An inner JsonException means that the text is not JSON at all.
        if (failure is JsonException { InnerException: JsonException, LineNumber: not null } syntax)
            return NotJson(syntax);

        // System.Text.Json lists missing members only in its message: "… including: 'name', 'price'."
        int end = failure.Message.IndexOf(" Path:", StringComparison.Ordinal);
        string reason = end < 0 ? failure.Message : failure.Message[..end];
        int list = reason.IndexOf("including: ", StringComparison.Ordinal);
        string path = PathOf(failure, member);
        if (list >= 0)
        {
            return Of(QuotedName.Matches(Shorten(reason[list..]))
                .Select(match => Below(path, match.Groups["name"].Value))
                .Select(field => (field, Missing(field))));
        }

        return path.Length == 0
            ? CatgaError.Invalid("The request body must be a JSON object.")
            : Of([(path, WrongValue(path))]);
    }

    private static string Below(string path, string name) => path.Length == 0 ? name : $"{path}.{name}";

    // The path begins with "$", which the client does not know.
    private static string PathOf(Exception failure, string? member)
    {
        string? whole = failure is JsonException json ? json.Path : PathIn(failure.Message);
        string path = Shorten(whole ?? "").TrimStart('$');
        return string.IsNullOrEmpty(member) ? path.TrimStart('.') : member + path;
    }

    private static string? PathIn(string message)
    {
        const string Label = " Path: ";
        int start = message.IndexOf(Label, StringComparison.Ordinal);
        int end = message.LastIndexOf(" | LineNumber:", StringComparison.Ordinal);
        return start >= 0 && end > start ? message[(start + Label.Length)..end] : null;
    }
}
