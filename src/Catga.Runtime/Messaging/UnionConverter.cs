using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Catga.ResultTypes;
using Catga.Startup;

namespace Catga.Messaging;

/// <summary>Writes a union of C# as an object whose only member has the name of the case.</summary>
/// <remarks>
/// System.Text.Json writes only the value, and cannot tell most cases apart when it reads. The converter is not
/// generic, because Native AOT cannot create one for a struct at run time.
/// </remarks>
internal sealed class UnionConverter : JsonConverter<object>
{
    private readonly Type _union;

    private UnionConverter(Type union)
    {
        _union = union;
        Cases =
        [
            .. from constructor in UnionResult.FindConstructors(union)
               group constructor by TypeNames.Of(UnionResult.CaseOf(constructor)) into named
               from constructor in named
               let type = UnionResult.CaseOf(constructor)
               select new UnionCase(named.Count() == 1 ? named.Key : type.ToString(), type, constructor),
        ];
    }

    internal UnionCase[] Cases { get; }

    public override bool CanConvert(Type typeToConvert) => typeToConvert == _union;

    public override object? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        object? union = null;
        if (reader.TokenType != JsonTokenType.StartObject)
            throw new JsonException($"A {_union} must be an object.");
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            UnionCase? found = Find(reader.GetString()!);
            reader.Read();

            // The notes of a stored value are in a null member.
            if (reader.TokenType == JsonTokenType.Null)
                continue;
            if (found is null || union is not null)
                throw new JsonException($"A {_union} must have one member, with the name of one of its cases.");
            union = found.Constructor.Invoke([JsonSerializer.Deserialize(ref reader, options.GetTypeInfo(found.Type))]);
        }

        // An empty object is a union without a value.
        return union ?? ResultTypeJsonContracts.DefaultOf(_union);
    }

    public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options)
    {
        writer.WriteStartObject();
        if (((IUnion)value).Value is { } content)
        {
            UnionCase found = Array.Find(Cases, each => each.Type == content.GetType())
                ?? Cases.First(each => each.Type.IsInstanceOfType(content));
            writer.WritePropertyName(found.Name);
            JsonSerializer.Serialize(writer, content, options.GetTypeInfo(found.Type));
        }

        writer.WriteEndObject();
    }

    /// <summary>Returns the converter of a union; null for other types, and if the application converts it.</summary>
    internal static UnionConverter? Of(JsonTypeInfo contract) => contract.Converter as UnionConverter;

    internal UnionCase? Find(string name) => Array.Find(Cases, each => each.Name == name);

    /// <summary>A case of the union.</summary>
    /// <param name="Name">The name of its type, with the namespace and type arguments if two cases share it.</param>
    /// <param name="Type">Its type.</param>
    /// <param name="Constructor">Creates the union from a value of that type.</param>
    internal sealed record UnionCase(string Name, Type Type, ConstructorInfo Constructor);

    /// <summary>Creates the converter for each union that has none of the application.</summary>
    internal sealed class Factory : JsonConverterFactory
    {
        public override bool CanConvert(Type typeToConvert) => UnionResult.FindConstructors(typeToConvert).Length > 0
            && AttributeReader.Find<JsonConverterAttribute>(typeToConvert) is null;

        public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
            new UnionConverter(typeToConvert);
    }
}
