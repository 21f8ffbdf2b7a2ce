using System.Reflection;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.Primitives;

namespace Catga.AspNetCore.Binding;

/// <summary>
/// Reads an object with <c>[FromForm]</c> from several fields. ASP.NET Core does this, after the fields have been
/// checked by the same rules as all others.
/// </summary>
internal sealed class FormObjectSource(RequestMember member, string name, IServiceProvider services)
    : MemberSource(member, ValueLocation.Form, name)
{
    private static readonly object Key = new();

    private readonly Lazy<RequestDelegate> _read = new(() => RequestDelegateFactory.Create(
        typeof(FormObjectSource).GetMethod(nameof(Keep), BindingFlags.Static | BindingFlags.NonPublic)!
            .MakeGenericMethod(member.Type),
        targetFactory: null,
        new RequestDelegateFactoryOptions { ServiceProvider = services, ThrowOnBadRequest = true }).RequestDelegate);

    private readonly FormPaths _paths = new(member.Type, name);

    private FormObjectFiles Files => field ??= new(Member, _paths);

    internal override async ValueTask<MemberValue> ReadAsync(RequestInput input)
    {
        if (input.Form is not { } form)
            return MemberValue.Missing;

        FormCollection fields = new(FieldsOf(form, input), form.Files);
        if (input.HasProblems)
            return MemberValue.Of(null);

        HttpContext context = input.Context;
        context.Request.Form = fields;
        try
        {
            await _read.Value(context).ConfigureAwait(false);
        }
        finally
        {
            context.Request.Form = form;
        }

        context.Items.Remove(Key, out object? value);
        Files.Add(value, input);
        return value is null ? MemberValue.Missing : MemberValue.Of(value);
    }

    private Dictionary<string, StringValues> FieldsOf(IFormCollection form, RequestInput input)
    {
        Dictionary<string, StringValues> fields = new(StringComparer.OrdinalIgnoreCase);
        foreach ((string field, StringValues sent) in form)
        {
            string path = _paths.PathOf(field);
            if (path.Length == 0 && !StringValues.IsNullOrEmpty(sent))
                input.Refuse(field, $"{field} is an object. Send each of its members as a separate field.");
            else if (_paths.TypeAt(path) is not { } type || TextValueParser.Of(type) is not { } parser)
                fields[path] = sent;
            else if (parser.IsBlank(sent) && (!type.IsValueType || Nullable.GetUnderlyingType(type) is not null))
                fields[path] = sent;
            else if (Check(field, parser.NormalizeFormValues(sent), parser, input) is { Count: > 0 } text)
                fields[path] = parser.IsList ? StringValues.Concat(fields.GetValueOrDefault(path), text) : text;
        }

        Dictionary<string, StringValues> numbered = new(StringComparer.OrdinalIgnoreCase);
        foreach ((string path, string closed) in _paths.CloseGaps(fields.Keys))
            numbered[closed] = fields[path];
        return numbered;
    }

    /// <summary>Returns the text in a form that ASP.NET Core can parse, or rejects the field.</summary>
    private StringValues Check(string field, StringValues text, TextValueParser parser, RequestInput input)
    {
        if (parser.TryRead(text, out object? value))
            return value is bool or Enum or string ? value.ToString() : parser.ItemsOf(text);
        input.Refuse(field, parser.Explain(field, text, Location));
        return default;
    }

    private static void Keep<T>([FromForm] T value, HttpContext context) => context.Items[Key] = value;
}
