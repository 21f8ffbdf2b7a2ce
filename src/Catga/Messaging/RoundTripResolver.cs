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

    private RoundTripResolver(IJsonTypeInfoResolver inner, Lazy<JsonSerializerOptions>? copying) =>
        (_inner, _copyOptions) = (inner, copying);

    /// <summary>Adds this resolver to JSON options, unless they have it or are already in use.</summary>
    internal static void AddTo(JsonSerializerOptions json)
    {
        if (json.IsReadOnly || json.TypeInfoResolver is null || json.TypeInfoResolverChain.Any(IsRoundTrip))
            return;

        // The chain is copied, because the options replace its content when they get another resolver.
        IJsonTypeInfoResolver inner = JsonTypeInfoResolver.Combine([.. json.TypeInfoResolverChain]);
        CommonValueConverters.AddTo(json.Converters);
        json.Converters.Add(new OneOfConverter());
        json.TypeInfoResolver = new RoundTripResolver(inner, new(() => new(json)
        {
            TypeInfoResolver = new RoundTripResolver(inner, copying: null),
        }));
    }

    public JsonTypeInfo? GetTypeInfo(Type type, JsonSerializerOptions options)
    {
        JsonTypeInfo? contract = _inner.GetTypeInfo(type, options);

        // A member of type object is read as a JsonElement, which a JSON context does not list.
        if (contract is null && type == typeof(JsonElement))
        {
            return JsonMetadataServices.CreateValueInfo<JsonElement>(
                options, JsonMetadataServices.JsonElementConverter);
        }

        if (contract is null or { IsReadOnly: true } or { Kind: JsonTypeInfoKind.None })
            return contract;

        if (contract.Kind == JsonTypeInfoKind.Object)
        {
            AddFields(contract);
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
