using System.Globalization;
using Microsoft.Extensions.Primitives;

namespace Catga.AspNetCore.Binding;

/// <summary>Reads a value from the text of the route, the query, a header or a form.</summary>
internal sealed class TextSource(RequestMember member, ValueLocation location, string name, TextValueParser parser)
    : MemberSource(member, location, name)
{
    /// <summary>Reads the value from the query if the form lacks it. Null if there is no fallback.</summary>
    internal TextSource? Query { get; init; }

    internal override bool IsRequired => Member.IsRequired && !IsCheckbox;

    // A browser sends nothing for an unchecked checkbox, so a missing value means false.
    private bool IsCheckbox =>
        Location == ValueLocation.Form && Member.Type == typeof(bool) && Member.Parameter is not null;

    internal override ValueTask<MemberValue> ReadAsync(RequestInput input) => new(Read(input));

    internal override string? Describe() => parser.Describe();

    internal MemberValue Read(RequestInput input)
    {
        StringValues text = TextOf(input);
        if (Location is ValueLocation.Form or ValueLocation.Query && Member.AcceptsNull && parser.IsBlank(text))
            return MemberValue.Of(null);
        if (Location == ValueLocation.Form)
            text = parser.NormalizeFormValues(text);
        if (text.Count == 0)
        {
            // As in minimal APIs, a parameter that is a list is empty if the client sends no item.
            return parser.IsList && Member.Parameter is { HasDefaultValue: false }
                && parser.TryRead(text, out object? none)
                ? MemberValue.Of(none)
                : Query?.Read(input) ?? MemberValue.Missing;
        }

        return parser.TryRead(text, out object? value)
            ? MemberValue.Of(value)
            : input.Refuse(Name, parser.Explain(Name, text, Location));
    }

    private StringValues TextOf(RequestInput input)
    {
        HttpRequest request = input.Context.Request;
        switch (Location)
        {
            case ValueLocation.Route:
                return request.RouteValues[Name] is { } value
                    ? Convert.ToString(value, CultureInfo.InvariantCulture)
                    : default(StringValues);
            case ValueLocation.Header:
                return parser.IsList ? request.Headers.GetCommaSeparatedValues(Name) : request.Headers[Name];
            case ValueLocation.Form:
                return input.Form is { } form ? TextOf(input, form.TryGetValue, form.Keys) : default;
            default:
                return TextOf(input, request.Query.TryGetValue, request.Query.Keys);
        }
    }

    private delegate bool Lookup(string name, out StringValues text);

    private StringValues TextOf(RequestInput input, Lookup find, ICollection<string> fields)
    {
        foreach (string each in input.NamesOf(this))
        {
            StringValues text = parser.IsList ? ItemsOf(each, find, fields) : TextOf(each, find);
            if (text.Count > 0)
                return text;
        }

        return default;
    }

    private static StringValues TextOf(string field, Lookup find) =>
        find(field, out StringValues text) ? text : default;

    // The length comes first, so that sizes[2] is before sizes[10].
    private static StringValues ItemsOf(string name, Lookup find, ICollection<string> fields) => fields
        .Where(field => ListTypes.IsFieldOf(field, name))
        .OrderBy(field => field.Length)
        .ThenBy(field => field, StringComparer.OrdinalIgnoreCase)
        .SelectMany(field => TextOf(field, find))
        .ToArray();
}
