using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Catga.ResultTypes;

/// <summary>Writes a union of the package OneOf as the number of its case, and its value.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2026", Justification = ResultTypeJsonContracts.NeedsReflection)]
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = ResultTypeJsonContracts.NeedsReflection)]
[UnconditionalSuppressMessage("Trimming", "IL2071", Justification = ResultTypeJsonContracts.NeedsReflection)]
[UnconditionalSuppressMessage("Trimming", "IL2075", Justification = ResultTypeJsonContracts.NeedsReflection)]
[UnconditionalSuppressMessage("Trimming", "IL2090", Justification = ResultTypeJsonContracts.NeedsReflection)]
[UnconditionalSuppressMessage("AOT", "IL3050", Justification = ResultTypeJsonContracts.NeedsReflection)]
internal sealed class OneOfConverter : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) =>
        JsonSerializer.IsReflectionEnabledByDefault && ResultType.Of(typeToConvert) is OneOfResult and not UnionResult
        && AttributeReader.Find<JsonConverterAttribute>(typeToConvert) is null
        && (typeToConvert.IsValueType || FindConstructor(typeToConvert) is not null);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Converter<>).MakeGenericType(typeToConvert))!;

    // A class that derives from OneOfBase<…> takes the struct with the same cases.
    private static ConstructorInfo? FindConstructor(Type union) => Array.Find(
        union.GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic),
        static each => each.GetParameters() is [{ ParameterType: { Namespace: "OneOf", IsValueType: true } }]);

    private sealed class Converter<T> : JsonConverter<T>
    {
        private readonly Type[] _cases = new OneOfResult(typeof(T)).Cases;
        private readonly ConstructorInfo? _constructor = typeof(T).IsValueType ? null : FindConstructor(typeof(T));

        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            if (JsonElement.ParseValue(ref reader) is not { ValueKind: JsonValueKind.Object } json
                || !json.TryGetProperty("value", out JsonElement value)
                || !json.TryGetProperty("index", out JsonElement number) || number.ValueKind != JsonValueKind.Number
                || !number.TryGetInt32(out int index) || index < 0 || index >= _cases.Length)
            {
                throw new JsonException($"A {typeof(T)} needs a value, and an index below {_cases.Length}.");
            }

            Type union = _constructor?.GetParameters()[0].ParameterType ?? typeof(T);
            object? created = union.GetMethod($"FromT{index}")!
                .Invoke(obj: null, [value.Deserialize(options.GetTypeInfo(_cases[index]))]);
            return (T)(_constructor?.Invoke([created]) ?? created)!;
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options)
        {
            int index = (int)ResultType.Read(value!, "Index")!;
            writer.WriteStartObject();
            writer.WriteNumber("index", index);
            writer.WritePropertyName("value");
            JsonSerializer.Serialize(writer, ResultType.Read(value!, "Value"), options.GetTypeInfo(_cases[index]));
            writer.WriteEndObject();
        }
    }
}
