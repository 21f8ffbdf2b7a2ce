using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Catga.ResultTypes;

namespace Catga.Messaging.Values;

/// <summary>Describes one member of a <see cref="JsonShape"/>.</summary>
internal sealed class JsonMember
{
    private const int MaxDefaultBytes = 100;

    private readonly Lazy<JsonShape?> _content;
    private readonly Lazy<byte[]?> _default;
    private readonly Lazy<byte[]?> _substitute;
    private readonly bool _isMandatory;
    private readonly bool _needsObject;

    internal JsonMember(JsonPropertyInfo member, JsonShape owner)
    {
        (Name, Utf8Name, Segment) = (member.Name, Encoding.UTF8.GetBytes(member.Name), ValueNotes.Segment(member.Name));
        bool isCarried = member.Get is not null && RoundTripAnalysis.CanBeRead(member);
        IsComputed = member.Get is not null && !isCarried;
        IsAlwaysWritten = isCarried && member.ShouldSerialize is null
            && member.Options.DefaultIgnoreCondition == JsonIgnoreCondition.Never;

        // The JSON lacks a null or a zero if the application has chosen to omit those.
        JsonIgnoreCondition omits = JsonIgnoreConditions.Find(member.AttributeProvider, owner.Contract.Type)
            ?? member.Options.DefaultIgnoreCondition;
        bool omitsZero = member.ShouldSerialize is not null
            && omits is JsonIgnoreCondition.WhenWritingNull or JsonIgnoreCondition.WhenWritingDefault;
        _needsObject = isCarried && omitsZero && !member.IsRequired && DefaultValuePreserver.NeedsObject(member);
        _isMandatory = member.IsRequired ? !omitsZero : isCarried && member.ShouldSerialize is null
            && member.AssociatedParameter is { HasDefaultValue: false, IsMemberInitializer: false, IsNullable: false };

        // Generated JSON code sets an init member even if it is absent, which overwrites its initial value with zero.
        _substitute = new(() => omitsZero
            ? member.IsRequired ? Serialize(value: null, member) : null
            : member.AssociatedParameter is { IsMemberInitializer: true } ? Default : null);
        _content = new(() => member is { CustomConverter: null } && (isCarried || member.Set is not null)
            ? owner.Find(member.PropertyType)
            : null);
        _default = new(() => isCarried && !_isMandatory ? FindDefault(member, owner) : null);
    }

    internal string Name { get; }

    internal byte[] Utf8Name { get; }

    /// <summary>The name as a part of a path in <see cref="ValueNotes"/>.</summary>
    internal string Segment { get; }

    /// <summary>Whether the member is only written, so that no reader needs its value.</summary>
    internal bool IsComputed { get; }

    /// <summary>Whether JSON without the member must come from another release.</summary>
    internal bool IsAlwaysWritten { get; }

    /// <summary>The JSON that the serializer needs in place of the absent member; null if it needs none.</summary>
    internal byte[]? Substitute => _substitute.Value;

    internal JsonShape? Content => _content.Value;

    /// <summary>The JSON of the declared default value; null if <see cref="IsZero"/> recognizes exactly that.</summary>
    internal byte[]? Default => _default.Value;

    /// <summary>Whether a reader that lacks the member can misjudge its value without a note.</summary>
    internal bool NeedsNote => IsComputed || Default is not null;

    /// <summary>Whether the member has no default value that a reader could use.</summary>
    /// <remarks>A stored value or a response can lack a null that its options omit. A message never runs so.</remarks>
    internal bool IsMandatory(ValueRole role) => _isMandatory || (_needsObject && role == ValueRole.Message);

    /// <summary>Whether JSON is null, false or zero. Without a note, such a value counts as the default.</summary>
    internal static bool IsZero(ReadOnlySpan<byte> json) =>
        json is [(byte)'n' or (byte)'f', ..] || !json.ContainsAnyExcept("0."u8);

    private static byte[] Serialize(object? value, JsonPropertyInfo member) => JsonSerializer.SerializeToUtf8Bytes(
        value ?? ResultTypeJsonContracts.DefaultOf(member.PropertyType),
        member.Options.GetTypeInfo(member.PropertyType));

    private static byte[]? FindDefault(JsonPropertyInfo member, JsonShape owner)
    {
        try
        {
            Type? underlying = Nullable.GetUnderlyingType(member.PropertyType);
            object? value = member.AssociatedParameter is { IsMemberInitializer: false } parameter
                ? parameter.HasDefaultValue ? parameter.DefaultValue : null
                : owner.Sample is { } sample ? member.Get!(sample) : null;
            if (value is not null && (underlying ?? member.PropertyType) is { IsEnum: true } numbered)
                value = Enum.ToObject(numbered, value);
            byte[] json = Serialize(value, member);
            return json.Length <= MaxDefaultBytes && (underlying is not null || !IsZero(json)) ? json : null;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            return null; // The application's getters and converters can reject an object without values.
        }
    }
}
