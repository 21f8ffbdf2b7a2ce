using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Catga.Messaging;

/// <summary>Describes whether the state of a type survives a JSON round trip.</summary>
/// <param name="Refusal">Why no value of the type can round-trip; null if values can.</param>
/// <param name="IsCertain">
/// Whether the declaration proves that every value round-trips. Otherwise, each value is compared with a copy.
/// </param>
internal sealed record RoundTripAnalysis(string? Refusal, bool IsCertain)
{
    private static readonly Type[] Stacks =
    [
        typeof(Stack<>), typeof(Stack), typeof(ConcurrentStack<>), typeof(ImmutableStack<>), typeof(IImmutableStack<>),
    ];

    /// <summary>
    /// Whether a constructor or a setter can change a value while it is read. Then, each value is compared with a copy,
    /// although all members are in the JSON.
    /// </summary>
    internal bool RunsOwnCode { get; private init; }

    // In a trimmed program, the field of a property may not be visible.
    private static bool SeesFields => JsonSerializer.IsReflectionEnabledByDefault;

    private static RoundTripAnalysis Arrives => new(Refusal: null, IsCertain: true);

    /// <summary>
    /// Lets the serializer deserialize the read-only members of an object, through a private setter or the backing
    /// field of the property.
    /// </summary>
    internal static RoundTripAnalysis Restore(JsonTypeInfo contract)
    {
        string? missingConstructor = JsonConstructorResolver.Complete(contract, out bool usesParameters);
        HashSet<FieldInfo> known = [];
        bool isComputed = false;
        bool isGuessed = false;
        foreach (JsonPropertyInfo member in contract.Properties)
        {
            BackingFieldAccessor accessor = new(member.AttributeProvider);
            if (accessor.Field is not null)
                known.Add(accessor.Field);
            if (member is { Get: null, Set: null })
            {
                RestoreMessageId(contract, member, accessor);
            }
            else if (member is { Set: null, IsExtensionData: false }
                && (member.AssociatedParameter is null || !usesParameters))
            {
                member.Set = accessor.FindSetter();
                isComputed |= member.Set is null;
                isGuessed |= member.Set is not null && !accessor.IsCertain;
            }
        }

        if (contract.Type.IsInterface || contract.Type.IsAbstract)
            return Arrives;
        if (missingConstructor is not null)
            return new(missingConstructor, IsCertain: false);
        string? hidden =
            BackingFieldAccessor.FieldsOf(contract.Type).FirstOrDefault(field => !known.Contains(field))?.Name;
        return hidden is not null && !contract.Properties.Any(CanBeRead)
            ? new(
                $"{contract.Type} keeps its value in the private field '{hidden}', which is not part of the JSON. Add "
                + "a JsonConverter for this type to MessageSerializerOptions.Json.Converters.", IsCertain: false)
            : new(Refusal: null, IsCertain: !isGuessed && !(isComputed && (hidden is not null || !SeesFields)))
            {
                RunsOwnCode = DeserializationHookDetector.RunsFor(contract, usesParameters),
            };
    }

    /// <summary>Finds what a collection has in addition to its items. The JSON contains only the items.</summary>
    internal static RoundTripAnalysis OfCollection(Type type)
    {
        // A stack is written from the top, and filled from the bottom, so a round trip reverses it.
        bool keepsOrder = !Stacks.Contains(type.IsGenericType ? type.GetGenericTypeDefinition() : type);
        if (type.IsArray || type.IsInterface)
            return new(Refusal: null, IsCertain: keepsOrder);
        if (BackingFieldAccessor.FindOwnMember(type) is { } own)
        {
            return new(
                $"{type} is a collection, so the JSON contains only its items, and not its member '{own}'. Make the "
                + "collection and the member separate properties of a class, or add a JsonConverter.",
                IsCertain: false);
        }

        return new(Refusal: null, IsCertain: BackingFieldAccessor.IsOfTheFramework(type) && keepsOrder);
    }

    /// <summary>
    /// Makes an ID with [JsonIgnore] deserializable. It is never serialized, but a forwarded command receives the ID
    /// that it was sent with.
    /// </summary>
    private static void RestoreMessageId(JsonTypeInfo contract, JsonPropertyInfo member, BackingFieldAccessor accessor)
    {
        if (accessor.Name == nameof(IIdentified.MessageId)
            && member.PropertyType == typeof(Guid)
            && contract.Type.IsAssignableTo(typeof(IIdentified)))
        {
            member.Set = accessor.FindSetter() ?? (member.AssociatedParameter is null ? null : static (_, _) => { });
        }
    }

    internal static bool CanBeRead(JsonPropertyInfo member) =>
        member.Set is not null || member.AssociatedParameter is not null;
}
