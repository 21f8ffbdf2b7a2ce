using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Catga.AspNetCore.Binding;

/// <summary>
/// The only member that is an object. The client may send this object itself as the body, instead of a body that names
/// the members. <paramref name="isFirst"/> says whether an ambiguous body is read as the object itself.
/// <paramref name="sources"/> covers all members of the request.
/// </summary>
internal sealed class ImplicitBodyMember(
    RequestMember member, IReadOnlyList<MemberSource> sources, bool isFirst, JsonContract json)
{
    private readonly Lazy<JsonTypeInfo> _type = new(() => json.Of(member));

    internal RequestMember Member { get; } = member;

    /// <summary>The names that the type of the object declares.</summary>
    internal IEnumerable<string> Names => _type.Value.Properties
        .Where(property => !property.IsExtensionData)
        .Select(property => property.Name)
        .Concat(_type.Value.PolymorphismOptions is { } derived ? [derived.TypeDiscriminatorPropertyName] : []);

    private bool IsDictionary => _type.Value.Kind == JsonTypeInfoKind.Dictionary;

    /// <summary>Whether the object can take names that its type does not declare.</summary>
    private bool IsOpen => _type.Value.Kind != JsonTypeInfoKind.Object
        || _type.Value.Properties.Any(property => property.IsExtensionData);

    /// <summary>Whether the object has a member with this name.</summary>
    internal bool HasMember(string name) => IsDictionary || Names.Contains(name, json.Names);

    /// <summary>Whether a body is the object itself.</summary>
    internal bool IsWholeBody(JsonBody body)
    {
        if (body.FirstToken != JsonTokenType.StartObject || _type.Value.Kind == JsonTypeInfoKind.Enumerable)
            return body.FirstToken != JsonTokenType.StartObject;
        if (body.TryGet(Member.JsonName, out ReadOnlyMemory<byte> value))
            return CanContain(value, body);

        // An optional object is only replaced if the body has a name that matches no other member of the request.
        string[] names = [.. body.Names.Where(name => Member.IsRequired || SourceOf(name) is null)];
        if (names.Length == 0)
            return Member.IsRequired;
        return Array.Exists(names, HasMember) || (IsOpen && !body.Names.Any(name => SourceOf(name) is BodySource));
    }

    /// <summary>
    /// Whether a name that both the object and the request have can be meant for the request. This is so if the body
    /// contains other values for the request too, or if the object takes any name.
    /// </summary>
    internal bool IsInDoubt(JsonBody body) =>
        IsDictionary || body.Names.Any(name => SourceOf(name) is BodySource && !HasMember(name));

    /// <summary>Whether the value with the name of the member can be inside the object.</summary>
    private bool CanContain(ReadOnlyMemory<byte> value, JsonBody body)
    {
        Type? inside = IsDictionary
            ? _type.Value.ElementType
            : _type.Value.Properties
                .FirstOrDefault(property => json.Names.Equals(property.Name, Member.JsonName))?.PropertyType;
        if (inside is null || !Fits(value, json.Of(inside)))
            return false;

        // The OpenAPI document shows a body with names if it has several members.
        bool isAsShown = value.Span is [(byte)'{', ..] && sources.OfType<BodySource>().Skip(1).Any()
            && body.Names.All(name => SourceOf(name) is not null);
        return !isAsShown && (isFirst || !Fits(value, _type.Value));
    }

    private MemberSource? SourceOf(string name) =>
        sources.FirstOrDefault(source => json.Names.Equals(source.Member.JsonName, name));

    private static bool Fits(ReadOnlyMemory<byte> value, JsonTypeInfo type)
    {
        try
        {
            JsonSerializer.Deserialize(value.Span, type);
            return true;
        }
        catch (Exception failure) when (BindingErrorFactory.IsOfJson(failure))
        {
            return false;
        }
    }
}
