using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Catga;

/// <summary>Serializes the value of a successful result, and throws for a failed one.</summary>
internal sealed class CatgaResultJsonConverter : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) =>
        typeToConvert.IsGenericType && typeToConvert.GetGenericTypeDefinition() == typeof(CatgaResult<>);

    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "The program already has this result type.")]
    [UnconditionalSuppressMessage("Trimming", "IL2071", Justification = "The converter needs only its constructor.")]
    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(
            typeof(Converter<>).MakeGenericType(typeToConvert.GetGenericArguments()[0]))!;

    private sealed class Converter<T> : JsonConverter<CatgaResult<T>>
    {
        public override CatgaResult<T> Read(
            ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            JsonSerializer.Deserialize(ref reader, options.GetTypeInfo<T>())!;

        public override void Write(Utf8JsonWriter writer, CatgaResult<T> value, JsonSerializerOptions options)
        {
            if (!value.TryGetValue(out T? content, out CatgaError? error))
            {
                throw new JsonException(
                    $"A failed result cannot be serialized to JSON. Check IsSuccess first. The error is {error}.");
            }

            JsonSerializer.Serialize(writer, content, options.GetTypeInfo<T>());
        }
    }
}
