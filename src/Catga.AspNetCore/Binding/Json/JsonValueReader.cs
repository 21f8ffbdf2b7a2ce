using System.Net;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Catga.AspNetCore.Binding;

/// <summary>Deserializes JSON, and rejects the enums, numbers and durations that a query string cannot have.</summary>
/// <remarks>It reads the JSON twice, because converters would lose the application's number and enum formats.</remarks>
internal static class JsonValueReader
{
    private static readonly ConditionalWeakTable<JsonTypeInfo, Dictionary<string, JsonTypeInfo>> Members = [];

    /// <summary>Reads a value of a type.</summary>
    /// <exception cref="JsonException">The JSON does not fit the type.</exception>
    internal static object? Read(ReadOnlySpan<byte> json, JsonTypeInfo type, JsonContract contract)
    {
        object? value = JsonSerializer.Deserialize(json, type);
        Utf8JsonReader reader = new(json, contract.Reader);
        reader.Read();
        return FindMisread(ref reader, type, contract) is { } path
            ? throw new JsonException("The value is ambiguous.", $"${path}", lineNumber: null, bytePositionInLine: null)
            : value;
    }

    /// <summary>Returns the path of the first rejected value inside the current one; null if there is none.</summary>
    private static string? FindMisread(ref Utf8JsonReader reader, JsonTypeInfo? declared, JsonContract contract)
    {
        if (reader.TokenType == JsonTokenType.Null && declared is not null && contract.RefusesEmptyUnion(declared))
            return "";

        JsonTypeInfo? type = declared is null ? null : JsonFormatDescriber.Unwrap(declared);
        while (type is { Kind: JsonTypeInfoKind.Union })
            type = FindCase(reader, type);

        if (type is null or { Kind: JsonTypeInfoKind.None }
            || reader.TokenType is not (JsonTokenType.StartObject or JsonTokenType.StartArray))
        {
            reader.Skip();
            return type is not null && IsMisread(reader, type) ? "" : null;
        }

        JsonTypeInfo? item = type.Kind == JsonTypeInfoKind.Object ? null : type.Options.GetTypeInfo(type.ElementType!);
        for (int index = 0;
            reader.Read() && reader.TokenType is not (JsonTokenType.EndObject or JsonTokenType.EndArray);
            index++)
        {
            string? name = reader.TokenType == JsonTokenType.PropertyName ? JsonBody.NameAt(ref reader) : null;
            if (name is not null)
                reader.Read();

            JsonTypeInfo? part =
                item ?? Members.GetValue(type, JsonFormatDescriber.MemberTypesOf).GetValueOrDefault(name ?? "");
            if (FindMisread(ref reader, part, contract) is { } path)
                return (name is null ? $"[{index}]" : name.ContainsAny('.', '[') ? $"['{name}']" : $".{name}") + path;
        }

        return null;
    }

    private static JsonTypeInfo? FindCase(Utf8JsonReader reader, JsonTypeInfo union)
    {
        try
        {
            return JsonSerializer.Deserialize(ref reader, union) is { } value
                && union.UnionDeconstructor?.Invoke(value) is ({ } type, not null)
                ? JsonFormatDescriber.Unwrap(union.Options.GetTypeInfo(type))
                : null;
        }
        catch (JsonException)
        {
            // The member belongs to another derived type.
            return null;
        }
    }

    private static bool IsMisread(Utf8JsonReader reader, JsonTypeInfo contract)
    {
        Type type = contract.Type;
        if (!(type.IsEnum || type == typeof(double) || type == typeof(float) || type == typeof(TimeSpan))
            || reader.TokenType is not (JsonTokenType.Number or JsonTokenType.String)
            || !JsonFormatDescriber.IsBuiltIn(contract.Converter))
        {
            return false;
        }

        try
        {
            string text = Encoding.UTF8.GetString(reader.ValueSpan);
            return AmbiguousTextDetector.IsAmbiguous(
                reader.ValueIsEscaped ? reader.GetString()! : text, JsonSerializer.Deserialize(ref reader, contract))
                && !IsOpenEnum(type);
        }
        catch (JsonException)
        {
            // The member has its own number handling, or belongs to another derived type.
            return false;
        }
    }

    // The names do not list all valid values. An enum without names is a strongly typed number.
    private static bool IsOpenEnum(Type type) =>
        type == typeof(HttpStatusCode) || (type.IsEnum && Enum.GetNames(type).Length == 0);
}
