using System.Reflection;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.Primitives;

namespace Catga.AspNetCore.Binding;

/// <summary>
/// Reads an object with <c>[FromForm]</c> from several fields. ASP.NET Core does this, after the fields have been
/// checked by the same rules as all others.
/// </summary>
internal sealed class FormObjectSource(RequestMember member, string name, IServiceProvider services)
    : MemberSource(member, ValuePlace.Form, name)
{
    private const int MostLevels = 64;

    private static readonly object Key = new();

    private readonly Lazy<RequestDelegate> _read = new(() => RequestDelegateFactory.Create(
        typeof(FormObjectSource).GetMethod(nameof(Keep), BindingFlags.Static | BindingFlags.NonPublic)!
            .MakeGenericMethod(member.Type),
        targetFactory: null,
        new RequestDelegateFactoryOptions { ServiceProvider = services, ThrowOnBadRequest = true }).RequestDelegate);

    internal override async ValueTask<MemberValue> ReadAsync(RequestInput input)
    {
        if (input.Form is not { } form)
            return MemberValue.Missing;

        FormCollection fields = new(FieldsOf(form, input), form.Files);
        if (input.IsRefused)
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

        return context.Items.Remove(Key, out object? value) && value is not null
            ? MemberValue.Of(value)
            : MemberValue.Missing;
    }

    private Dictionary<string, StringValues> FieldsOf(IFormCollection form, RequestInput input)
    {
        Dictionary<string, StringValues> fields = new(StringComparer.OrdinalIgnoreCase);
        foreach ((string field, StringValues sent) in form)
        {
            string path = TypeAt(field) is null ? WithoutName(field) : field;
            if (path.Length == 0 && !StringValues.IsNullOrEmpty(sent))
                input.Refuse(field, BadRequest.WrongValue(field));
            else if (TypeAt(path) is not { } type || TextFormat.Of(type) is not { } format)
                fields[path] = sent;
            else if (format.IsBlank(sent) && (!type.IsValueType || Nullable.GetUnderlyingType(type) is not null))
                fields[path] = sent;
            else if (Check(field, format.AsBrowserMeans(sent), format, input) is { Count: > 0 } text)
                fields[path] = text;
        }

        return fields;
    }

    /// <summary>Returns the text as ASP.NET Core understands it, or refuses the field.</summary>
    private static StringValues Check(string field, StringValues text, TextFormat format, RequestInput input)
    {
        if (format.TryRead(text, out object? value))
            return value is bool or Enum ? value.ToString() : format.ItemsOf(text);
        input.Refuse(field, BadRequest.WrongValue(field));
        return default;
    }

    /// <summary>Removes the name of the member from fields such as <c>address.city</c> and <c>ids[0]</c>.</summary>
    private string WithoutName(string field) =>
        field.StartsWith(Name, StringComparison.OrdinalIgnoreCase)
        && field[Name.Length..] is ([] or ['.' or '[', ..]) and var rest
            ? rest.TrimStart('.')
            : field;

    /// <summary>Finds the type that a field is for. Returns null if the object has no such member.</summary>
    private Type? TypeAt(string path)
    {
        Type? type = Member.Type;
        foreach (string step in path.Split(['.', '['], MostLevels, StringSplitOptions.RemoveEmptyEntries))
        {
            type = type is null ? null : Nullable.GetUnderlyingType(type) ?? type;
            type = step.EndsWith(']')
                ? type?.GetElementType() ?? type?.GenericTypeArguments.LastOrDefault()
                : type?.GetProperties(BindingFlags.Public | BindingFlags.Instance)
                    .FirstOrDefault(property => property.Name.Equals(step, StringComparison.OrdinalIgnoreCase))
                    ?.PropertyType;
        }

        return type;
    }

    private static void Keep<T>([FromForm] T value, HttpContext context) => context.Items[Key] = value;
}
