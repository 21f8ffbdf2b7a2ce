using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Catga.ResultTypes;

namespace Catga.Messaging;

/// <summary>
/// Completes the System.Text.Json contracts, so that a value survives a round trip. A value that cannot is rejected
/// when it is serialized.
/// </summary>
/// <remarks>
/// The serializer asks once for the contract of each type. Members that it can only write get a setter here, public
/// fields become members, and contracts that can still lose something get an <see cref="RoundTripValidator"/>.
/// </remarks>
internal sealed class RoundTripResolver : IJsonTypeInfoResolver
{
    private readonly IJsonTypeInfoResolver _inner;

    // The options for the validator's test copies. Null in the resolver of those options, as copies are not validated.
    private readonly Lazy<JsonSerializerOptions>? _copyOptions;

    private readonly bool _carriesInternalMembers;

    private RoundTripResolver(
        IJsonTypeInfoResolver inner, Lazy<JsonSerializerOptions>? copying, bool carriesInternal) =>
        (_inner, _copyOptions, _carriesInternalMembers) = (inner, copying, carriesInternal);

    /// <summary>Adds this resolver to JSON options, unless they have it or are already in use.</summary>
    internal static void AddTo(JsonSerializerOptions json)
    {
        if (json.IsReadOnly || json.TypeInfoResolver is null || json.TypeInfoResolverChain.Any(IsRoundTrip))
            return;

        // The chain is copied, because the options replace its content when they get another resolver.
        IJsonTypeInfoResolver inner = JsonTypeInfoResolver.Combine([.. json.TypeInfoResolverChain]);
        CommonValueConverters.AddTo(json.Converters);
        json.Converters.Add(new OneOfConverter());
        json.Converters.Add(new UnionConverter.Factory());
        json.DictionaryKeyPolicy = null; // Reading could not restore the keys.
        json.TypeInfoResolver = Create(inner, json, carriesInternal: false);
    }

    /// <summary>Copies options, and adds the internal members that hold plain values, or collections of them.</summary>
    internal static JsonSerializerOptions WithInternalMembers(JsonSerializerOptions json) =>
        json.TypeInfoResolver is RoundTripResolver own
            ? new(json) { TypeInfoResolver = Create(own._inner, json, carriesInternal: true) }
            : json;

    public JsonTypeInfo? GetTypeInfo(Type type, JsonSerializerOptions options)
    {
        JsonTypeInfo? contract = _inner.GetTypeInfo(type, options);

        // A member of type object is read as a JsonElement, which a JSON context does not list.
        if (contract is null && type == typeof(JsonElement))
        {
            return JsonMetadataServices.CreateValueInfo<JsonElement>(
                options, JsonMetadataServices.JsonElementConverter);
        }

        if (contract is null or { IsReadOnly: true } or { Kind: JsonTypeInfoKind.None or JsonTypeInfoKind.Union })
            return contract;

        if (contract.Kind == JsonTypeInfoKind.Object)
        {
            AddFields(contract);
            if (_carriesInternalMembers)
                AddInternalMembers(contract);
            ResultTypeJsonContracts.Complete(contract);
        }

        RoundTripAnalysis state = contract.Kind == JsonTypeInfoKind.Object
            ? RoundTripAnalysis.Restore(contract)
            : RoundTripAnalysis.OfCollection(contract.Type);
        if (contract.Kind == JsonTypeInfoKind.Object)
            DefaultValuePreserver.KeepIn(contract);
        if (_copyOptions is not null && !type.IsAssignableTo(typeof(IContainsValidatedJson)))
            RoundTripValidator.AddTo(contract, state, _copyOptions);
        return contract;
    }

    private static RoundTripResolver Create(
        IJsonTypeInfoResolver inner, JsonSerializerOptions json, bool carriesInternal)
    {
        RoundTripResolver forCopies = new(inner, copying: null, carriesInternal);
        return new(inner, new(() => new(json) { TypeInfoResolver = forCopies }), carriesInternal);
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Only for types that have JSON metadata.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "Only for types that have JSON metadata.")]
    private void AddInternalMembers(JsonTypeInfo contract)
    {
        foreach ((MemberInfo member, FieldInfo field, _) in LostMemberFinder.FindHidden(contract).ToArray())
        {
            string name = contract.Options.PropertyNamingPolicy?.ConvertName(member.Name) ?? member.Name;
            if (!IsPlain(field.FieldType, contract.Options)
                || contract.Properties.Any(each => each.Name.Equals(name, StringComparison.OrdinalIgnoreCase)))
            {
                continue;
            }

            object? empty = ResultTypeJsonContracts.DefaultOf(field.FieldType);
            JsonPropertyInfo added = contract.CreateJsonPropertyInfo(field.FieldType, name);
            added.AttributeProvider = member;
            added.Get = field.GetValue;
            added.Set = field.SetValue;
            added.ShouldSerialize = (_, value) => !Equals(value, empty);
            contract.Properties.Add(added);
        }
    }

    // Any other member can refer to a service, or back to its owner.
    private bool IsPlain(Type type, JsonSerializerOptions options) =>
        (type.IsValueType || type == typeof(string) || BackingFieldAccessor.IsInMemory(type))
        && _inner.GetTypeInfo(type, options) is { } contract
        && (contract.ElementType is { } item ? IsPlain(item, options) : contract.Kind == JsonTypeInfoKind.None);

    private static bool IsRoundTrip(IJsonTypeInfoResolver resolver) => resolver is RoundTripResolver;

    // JsonSerializerOptions.IncludeFields would reject a type that has the field "id" beside the property "Id".
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "The generator keeps the fields.")]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "The generator keeps the fields.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "The JSON context has the code for each field.")]
    private static void AddFields(JsonTypeInfo contract)
    {
        foreach (FieldInfo field in contract.Type.GetFields(BindingFlags.Public | BindingFlags.Instance))
        {
            string name = field.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name
                ?? contract.Options.PropertyNamingPolicy?.ConvertName(field.Name)
                ?? field.Name;
            if (field.IsDefined(typeof(JsonIgnoreAttribute))
                || contract.Properties.Any(
                    member => string.Equals(member.Name, name, StringComparison.OrdinalIgnoreCase)))
            {
                continue;
            }

            JsonPropertyInfo added = contract.CreateJsonPropertyInfo(field.FieldType, name);
            added.AttributeProvider = field;
            added.Get = field.GetValue;
            added.Set = field.SetValue;
            contract.Properties.Add(added);
        }
    }
}

/// <summary>Marks a type of Catga that only adds a name to a value, which was validated when it became JSON.</summary>
internal interface IContainsValidatedJson;
