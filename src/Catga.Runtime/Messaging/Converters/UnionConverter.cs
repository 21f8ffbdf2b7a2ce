using System.Diagnostics.CodeAnalysis;
using System.Reflection;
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
    /// <summary>The member of a union without a value. An empty object may have been another type's value.</summary>
    internal const string Empty = "$empty";

    private readonly Type _union;
    private readonly UnionResult _reader;
    private readonly MemberInfo? _otherMember;

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = ResultType.IsPreserved)]
    private UnionConverter(Type union)
    {
        (_union, _reader) = (union, new(union));
        _otherMember = Array.Find(
            union.GetMembers(BindingFlags.Public | BindingFlags.Instance),
            member => member is FieldInfo { IsInitOnly: false } or PropertyInfo { SetMethod.IsPublic: true }
                && member.Name is not "Value" && !member.IsDefined(typeof(JsonIgnoreAttribute)));
        Cases =
        [
            .. from factory in UnionResult.FindFactories(union)
               group factory by TypeNames.Of(UnionResult.CaseOf(factory)) into named
               from factory in named
               let type = UnionResult.CaseOf(factory)
               select new UnionCase(named.Count() == 1 ? named.Key : type.ToString(), type, factory),
        ];
    }

    internal UnionCase[] Cases { get; }

    public override bool CanConvert(Type typeToConvert) => typeToConvert == _union;

    public override object? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
    {
        object? union = null;
        int count = 0;
        if (reader.TokenType != JsonTokenType.StartObject)
            throw new JsonException($"A {_union} must be an object.");
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            string name = reader.GetString()!;
            reader.Read();

            // The notes of a stored value are in a null member.
            if (reader.TokenType == JsonTokenType.Null)
                continue;

            count++;
            union = (name, reader.TokenType) is (Empty, JsonTokenType.True) ? ResultTypeJsonContracts.DefaultOf(_union)
                : Find(name) is { } found
                    ? found.Create(JsonSerializer.Deserialize(ref reader, options.GetTypeInfo(found.Type)))
                : throw DescribeWrongMembers();
        }

        return count == 1 ? union : throw DescribeWrongMembers();
    }

    public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options)
    {
        if (_otherMember is not null)
        {
            throw new NotSupportedException(
                $"The union {TypeNames.Of(_union)} would lose its member {_otherMember.Name}, because only the value "
                + "of its case is stored. Move the member into the cases, or add a converter to "
                + "MessageSerializerOptions.Json.");
        }

        writer.WriteStartObject();
        if (_reader.CaseValueOf(value) is { } content)
        {
            UnionCase found = Array.Find(Cases, each => each.Type == content.GetType())
                ?? Cases.First(each => each.Type.IsInstanceOfType(content));
            writer.WritePropertyName(found.Name);
            JsonSerializer.Serialize(writer, content, options.GetTypeInfo(found.Type));
        }
        else
        {
            writer.WriteBoolean(Empty, value: true);
        }

        writer.WriteEndObject();
    }

    /// <summary>Returns the converter of a union; null for other types, and if the application converts it.</summary>
    internal static UnionConverter? Of(JsonTypeInfo contract) => contract.Converter as UnionConverter;

    internal UnionCase? Find(string name) => Array.Find(Cases, each => each.Name == name);

    private JsonException DescribeWrongMembers() =>
        new($"A {_union} must have one member, with the name of one of its cases.");

    /// <summary>A case of the union.</summary>
    /// <param name="Name">The name of its type, with the namespace and type arguments if two cases share it.</param>
    /// <param name="Type">Its type.</param>
    /// <param name="Factory">Creates the union from a value of that type.</param>
    internal sealed record UnionCase(string Name, Type Type, MethodBase Factory)
    {
        internal object? Create(object? value) =>
            Factory is ConstructorInfo constructor ? constructor.Invoke([value]) : Factory.Invoke(obj: null, [value]);
    }

    /// <summary>Creates the converter for each union that has none of the application.</summary>
    internal sealed class Factory : JsonConverterFactory
    {
        public override bool CanConvert(Type typeToConvert) => UnionResult.FindFactories(typeToConvert).Length > 0
            && AttributeReader.Find<JsonConverterAttribute>(typeToConvert) is null;

        public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
            new UnionConverter(typeToConvert);
    }
}
