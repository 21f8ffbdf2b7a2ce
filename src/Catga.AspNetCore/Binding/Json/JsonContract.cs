using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Catga.AspNetCore.Binding;

/// <summary>Reads JSON with the application's settings, and can reject null and missing values.</summary>
internal sealed class JsonContract(JsonSerializerOptions application, Type request, bool refusesNull)
{
    private readonly JsonSerializerOptions _options = new(application)
    {
        RespectNullableAnnotations = refusesNull || application.RespectNullableAnnotations,
        TypeInfoResolver = application.TypeInfoResolver?.WithAddedModifier(contract =>
        {
            // The binder checks the members of the request itself, because an endpoint filter can still set them.
            if (refusesNull && contract.Type != request)
                RequiredParameters.Require(contract);

            NeverBoundMembers.Protect(contract);
        }),
    };

    internal bool RefusesNull => refusesNull;

    internal JsonSerializerOptions Options => _options;

    internal JsonReaderOptions Reader => new()
    {
        AllowTrailingCommas = _options.AllowTrailingCommas,
        CommentHandling = _options.ReadCommentHandling,
        MaxDepth = _options.MaxDepth,
    };

    internal StringComparer Names =>
        _options.PropertyNameCaseInsensitive ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal;

    /// <summary>Whether a request with unknown members is rejected.</summary>
    internal bool RefusesUnknownMembers => JsonUnmappedMemberHandling.Disallow ==
        (request.GetCustomAttribute<JsonUnmappedMemberHandlingAttribute>()?.UnmappedMemberHandling
            ?? _options.UnmappedMemberHandling);

    internal JsonTypeInfo Of(Type type) => _options.GetTypeInfo(type);

    /// <summary>Whether a type is a union without a case for null. The serializer would give it no value.</summary>
    internal bool RefusesEmptyUnion(JsonTypeInfo type) =>
        refusesNull && type is { Kind: JsonTypeInfoKind.Union, Type.IsValueType: true }
        && Nullable.GetUnderlyingType(type.Type) is null && !type.UnionCases.Any(each => each.IsNullable);

    /// <summary>Describes a member, with the attributes that it has in the request.</summary>
    internal JsonTypeInfo Of(RequestMember member)
    {
        JsonNumberHandlingAttribute? numbers = member.Attributes.OfType<JsonNumberHandlingAttribute>().FirstOrDefault()
            ?? (TextValueParser.Of(member.Type) is null
                ? null
                : member.Owner.GetCustomAttribute<JsonNumberHandlingAttribute>());
        JsonConverter? converter = member.Attributes.OfType<JsonConverterAttribute>().FirstOrDefault() is { } attribute
            ? ConverterOf(attribute, member.Type)
            : null;
        if (numbers is null && converter is null)
            return Of(member.Type);

        JsonSerializerOptions own = new(_options) { NumberHandling = numbers?.Handling ?? _options.NumberHandling };
        if (converter is not null)
            own.Converters.Insert(0, converter);
        return own.GetTypeInfo(member.Type);
    }

    /// <summary>Describes the format of a member to a client. Returns null if it is not known.</summary>
    internal string? Describe(RequestMember member)
    {
        try
        {
            return JsonFormatDescriber.Describe(Of(member));
        }
        catch (Exception failure) when (failure is NotSupportedException or InvalidOperationException)
        {
            // A request that omits the member gets a 400 response even if the serializer does not support its type.
            return null;
        }
    }

    /// <summary>Whether a member is an interface or an abstract class for which no class is known.</summary>
    internal bool CannotCreate(RequestMember member) =>
        member.Type.IsAbstract
        && !member.Attributes.OfType<JsonConverterAttribute>().Any()
        && _options.TryGetTypeInfo(member.Type, out JsonTypeInfo? type)
        && type is { Kind: JsonTypeInfoKind.Object, CreateObject: null, PolymorphismOptions: null };

    /// <summary>Lets clients omit the id of a request, even if it is <c>required</c>.</summary>
    internal void MakeIdentityOptional() =>
        _options.TypeInfoResolver = _options.TypeInfoResolver?.WithAddedModifier(contract =>
        {
            foreach (JsonPropertyInfo property in contract.Type == request ? contract.Properties : [])
            {
                if (property.AttributeProvider is MemberInfo member && RequestMember.IsOfIdentity(request, member.Name))
                    property.IsRequired = false;
            }
        });

    private static JsonConverter? ConverterOf(JsonConverterAttribute attribute, Type type) =>
        attribute.ConverterType is { } converter
            ? (JsonConverter?)Activator.CreateInstance(converter)
            : attribute.CreateConverter(type);
}
