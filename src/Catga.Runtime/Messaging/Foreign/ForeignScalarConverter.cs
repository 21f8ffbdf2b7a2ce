using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Messaging.Foreign;

/// <summary>Converts scalar values that Python, Node and Java libraries serialize differently from .NET.</summary>
internal static class ForeignScalarConverter
{
    /// <summary>Writes a value that the serializer would reject or misread.</summary>
    /// <returns>False if nothing was written, because the value can stay as it is, or is not understood.</returns>
    internal static bool TryWrite(Utf8JsonWriter writer, JsonElement value, JsonTypeInfo contract)
    {
        if (HasOwnConverter(contract))
            return false;

        Type type = contract.Type;
        if (type == typeof(DateTime) || type == typeof(DateTimeOffset) || type == typeof(DateOnly))
            return ForeignTimestampConverter.TryWrite(writer, value, type);

        switch (value.ValueKind)
        {
            case JsonValueKind.String when type.IsEnum && FindChoice(value, contract) is { } number:
                writer.WriteRawValue(number);
                return true;
            case JsonValueKind.String when type == typeof(Guid) && Guid.TryParse(value.GetString(), out Guid id):
                writer.WriteStringValue(id);
                return true;
            case JsonValueKind.Number when type == typeof(string):
                writer.WriteStringValue(value.GetRawText());
                return true;
            case JsonValueKind.Number when Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.UInt64
                && !value.TryGetInt64(out _) && value.TryGetDecimal(out decimal whole) && decimal.IsInteger(whole):
                writer.WriteNumberValue(decimal.Truncate(whole));
                return true;
            default:
                return false;
        }
    }

    /// <summary>Returns why the serializer might misread a value; null if the value is unambiguous.</summary>
    internal static string? FindAmbiguity(JsonElement value, JsonTypeInfo contract) =>
        HasOwnConverter(contract) ? null
        : IsUnknownChoice(value, contract) ? $"has a number that {contract.Type.Name} does not define"
        : contract.Type == typeof(DateTimeOffset) && ForeignTimestampConverter.LacksOffset(value)
            ? "is a time without an offset"
        : contract.Type == typeof(TimeSpan) && value.ValueKind == JsonValueKind.String
            && !value.GetString()!.Contains(':', StringComparison.Ordinal) ? "is not a time span such as 01:30:00"
        : null;

    private static bool IsUnknownChoice(JsonElement value, JsonTypeInfo contract) =>
        contract.Type.IsEnum
        && value.ValueKind == JsonValueKind.Number && value.TryGetInt64(out long number)
        && !contract.Type.IsDefined(typeof(FlagsAttribute), inherit: false)
        && !Enum.IsDefined(contract.Type, Enum.ToObject(contract.Type, number));

    private static bool HasOwnConverter(JsonTypeInfo contract) =>
        contract.Converter is not StrictStringConverter
        && contract.Converter.GetType().Assembly != typeof(JsonSerializer).Assembly;

    // Java and Python write IN_TRANSIT or in_transit for InTransit.
    private static string? FindChoice(JsonElement value, JsonTypeInfo contract)
    {
        try
        {
            _ = value.Deserialize(contract);
            return null;
        }
        catch (JsonException)
        {
            string letters = LettersOf(value.GetString()!);
            return Array.FindAll(Enum.GetNames(contract.Type), Matches) is [var name]
                ? Convert.ToDecimal(Enum.Parse(contract.Type, name), CultureInfo.InvariantCulture)
                    .ToString(CultureInfo.InvariantCulture)
                : null;

            bool Matches(string name) => LettersOf(name).Equals(letters, StringComparison.OrdinalIgnoreCase);
        }
    }

    private static string LettersOf(string name) => string.Concat(name.Where(letter => letter is not ('_' or '-')));
}
