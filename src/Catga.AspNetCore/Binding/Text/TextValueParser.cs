using System.Globalization;
using System.Reflection;
using Microsoft.Extensions.Primitives;

namespace Catga.AspNetCore.Binding;

/// <summary>Reads values of one type from text, as ASP.NET Core does for routes, queries and headers.</summary>
internal sealed class TextValueParser
{
    // The default field limit of a form. One comma-separated value must not produce a larger list.
    private const int MaxItemsInText = 1024;

    private delegate bool Parse(string text, out object? value);

    private readonly Type _type;
    private readonly Type? _item;
    private readonly Parse _parse;

    private TextValueParser(Type type, Type? item, Parse parse)
    {
        _type = type;
        _item = item;
        _parse = parse;
    }

    internal bool IsList => _item is not null;

    /// <summary>The type of the value or of the items, without <see cref="Nullable{T}"/>.</summary>
    private Type Single => Nullable.GetUnderlyingType(_item ?? _type) ?? _item ?? _type;

    private bool IsText => Single == typeof(string) || Single == typeof(StringValues);

    /// <summary>Finds out how to read a type. Returns null if its values cannot be read from text.</summary>
    internal static TextValueParser? Of(Type type)
    {
        if (ParserOf(type) is { } single)
            return new TextValueParser(type, item: null, single);
        return ListTypes.ItemOf(type) is { } item && ParserOf(item) is { } each
            ? new TextValueParser(type, item, each)
            : null;
    }

    /// <summary>Whether a field was left empty, and the type has no value for an empty text.</summary>
    internal bool IsBlank(StringValues text) => !IsList && text is [""] && !HasEmptyValue();

    /// <summary>Removes the empty fields of a form, and the hidden field that accompanies a checkbox.</summary>
    internal StringValues NormalizeFormValues(StringValues text)
    {
        if (!IsList && Single == typeof(bool) && text is [var first, var second])
            return IsFalse(first) ? second : IsFalse(second) ? first : text;
        bool keepsGaps = _item is not null && _item != Single;
        return keepsGaps || !text.Contains("") || HasEmptyValue() ? text : text.Where(each => each != "").ToArray();
    }

    /// <summary>Splits <c>Draft,Sent</c> for a list of an enum. With flags, this could also be one item.</summary>
    internal StringValues ItemsOf(StringValues text) => IsList && Single.IsEnum && !IsFlags(Single)
        ? text.SelectMany(each => Divide(each ?? "")).ToArray()
        : text;

    /// <summary>Reads the value.</summary>
    /// <returns>False if the text does not fit the type, or is rejected as ambiguous.</returns>
    internal bool TryRead(StringValues text, out object? value)
    {
        if (_type == typeof(StringValues))
        {
            value = text;
            return true;
        }

        return _item is null
            ? ParseOne(text.ToString(), out value)
            : TryReadList(ItemsOf(text), ParseOne, out value);

        bool ParseOne(string one, out object? read) => _parse(one, out read) && !IsAmbiguous(one, read);
    }

    /// <summary>Describes a value, or an item of a list. Returns null if any text is valid.</summary>
    internal string? Describe() => IsText ? null : ValueFormat.DescribeText(Single);

    /// <summary>Explains to a client why <see cref="TryRead"/> has rejected its text.</summary>
    internal string Explain(string field, StringValues text, ValueLocation location)
    {
        if (!IsList && text.Count > 1 && !IsFlags(Single))
            return BindingErrorFactory.Repeated(field);

        string sentence = BindingErrorFactory.WrongValue(IsList ? $"Each item of {field}" : field, Describe());
        if (location is not (ValueLocation.Query or ValueLocation.Form))
            return sentence;
        if (IsList)
            sentence += " To send several items, repeat the name for each one.";

        // URL decoding turns the plus sign of an offset into a space.
        return Single == typeof(DateTime) || Single == typeof(DateTimeOffset)
            ? sentence + " In a URL, write the + of an offset as %2B."
            : sentence;
    }

    // In a list of flags, Read,Write can be one item or two.
    private bool IsAmbiguous(string text, object? value) =>
        (IsList && text.Contains(',') && IsFlags(Single)) || AmbiguousTextDetector.IsAmbiguous(text, value);

    // Split records the positions of all commas, even with a limit. Text that keeps its commas is rejected later.
    private static string[] Divide(string text) => text.AsSpan().Count(',') < MaxItemsInText ? text.Split(',') : [text];

    private bool HasEmptyValue() => IsText || (Single != typeof(Uri) && _parse("", out _));

    private bool TryReadList(StringValues text, Parse parse, out object? value)
    {
        value = null;
        object?[] items = new object?[text.Count];
        for (int index = 0; index < text.Count; index++)
        {
            string each = text[index] ?? "";
            if (each.Length == 0 && _item != Single)
                continue;
            if (!parse(each, out items[index]))
                return false;
        }

        value = ListTypes.Create(_type, items);
        return true;
    }

    private static Parse? ParserOf(Type declared)
    {
        Type type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (type == typeof(string) || type == typeof(StringValues))
            return Plain;
        if (type == typeof(bool))
            return ParseBool;
        if (type == typeof(Uri))
            return ParseUri;
        if (type == typeof(DateTime))
            return ParseDateTime;
        if (type == typeof(DateTimeOffset))
            return ParseDateTimeOffset;
        return type.IsEnum ? EnumParserOf(type) : OwnParserOf(type);
    }

    private static Parse EnumParserOf(Type type) => (string text, out object? value) =>
        Enum.TryParse(type, text, out value) || Enum.TryParse(type, text, ignoreCase: true, out value);

    private static bool IsFlags(Type type) => type.IsDefined(typeof(FlagsAttribute), inherit: false);

    private static bool IsFalse(string? text) => bool.TryParse(text, out bool value) && !value;

    // A browser sends "on" for a checkbox that has no explicit value.
    private static bool ParseBool(string text, out object? value)
    {
        bool isOn = text is "on";
        bool isValid = isOn || bool.TryParse(text, out isOn);
        value = isOn;
        return isValid;
    }

    private static bool Plain(string text, out object? value)
    {
        value = text;
        return true;
    }

    private static bool ParseUri(string text, out object? value)
    {
        bool isValid = Uri.TryCreate(text, UriKind.RelativeOrAbsolute, out Uri? uri);
        value = uri;
        return isValid;
    }

    private static bool ParseDateTime(string text, out object? value)
    {
        bool isValid = DateTime.TryParse(
            text, CultureInfo.InvariantCulture,
            DateTimeStyles.AdjustToUniversal | DateTimeStyles.AllowWhiteSpaces, out DateTime date);
        value = date;
        return isValid;
    }

    private static bool ParseDateTimeOffset(string text, out object? value)
    {
        bool isValid = DateTimeOffset.TryParse(
            text, CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal | DateTimeStyles.AllowWhiteSpaces, out DateTimeOffset date);
        value = date;
        return isValid;
    }

    /// <summary>Uses the TryParse method of the type, which can also be an explicit implementation.</summary>
    private static Parse? OwnParserOf(Type type)
    {
        const BindingFlags Static = BindingFlags.Static | BindingFlags.Public;
        Type result = type.MakeByRefType();
        MethodInfo? method =
            type.GetMethod("TryParse", Static, [typeof(string), typeof(IFormatProvider), result])
            ?? type.GetMethod("TryParse", Static, [typeof(string), result]);
        if (method is null && Array.Exists(type.GetInterfaces(), each =>
            each.IsGenericType && each.GetGenericTypeDefinition() == typeof(IParsable<>)
            && each.GetGenericArguments()[0] == type))
        {
            method = typeof(TextValueParser)
                .GetMethod(nameof(ParseExplicitly), BindingFlags.Static | BindingFlags.NonPublic)!
                .MakeGenericMethod(type);
        }

        if (method is null || method.ReturnType != typeof(bool))
            return null;

        bool hasFormat = method.GetParameters().Length == 3;
        return (string text, out object? value) =>
        {
            object?[] arguments = hasFormat ? [text, CultureInfo.InvariantCulture, null] : [text, null];
            bool isValid = (bool)method.Invoke(
                obj: null, BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null)!;
            value = arguments[^1];
            return isValid;
        };
    }

    private static bool ParseExplicitly<T>(string text, IFormatProvider format, out T? value)
        where T : IParsable<T> => T.TryParse(text, format, out value);
}
