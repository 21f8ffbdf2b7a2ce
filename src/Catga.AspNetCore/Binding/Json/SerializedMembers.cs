using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Catga.Messaging;

namespace Catga.AspNetCore.Binding;

/// <summary>Asks the serializer about the members of a request that is bound one member at a time.</summary>
internal sealed class SerializedMembers(Type request, JsonSerializerOptions json)
{
    private readonly JsonPropertyInfo[] _members = FindMembers(request, json);

    /// <summary>Returns the name that a client uses for a member, or for a parameter that has none.</summary>
    internal string NameOf(MemberInfo? declared, string name) =>
        Find(declared)?.Name
        ?? declared?.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name
        ?? json.PropertyNamingPolicy?.ConvertName(declared?.Name ?? name)
        ?? declared?.Name
        ?? name;

    /// <summary>Whether an attribute or a modifier of the contract keeps JSON from setting a member.</summary>
    internal bool IsIgnored(MemberInfo? declared) =>
        JsonIgnoreConditions.Find(declared) is JsonIgnoreCondition.Always or JsonIgnoreCondition.WhenReading
        || (declared is PropertyInfo { GetMethod.IsPublic: true } && Find(declared) is null
            && _members is not [] && Array.TrueForAll(_members, each => each.AttributeProvider is MemberInfo));

    // The options would also resolve the type of each member, and a request can have members that are never JSON.
    private static JsonPropertyInfo[] FindMembers(Type request, JsonSerializerOptions json)
    {
        try
        {
            return [.. json.TypeInfoResolver?.GetTypeInfo(request, new(json))?.Properties ?? []];
        }
        catch (Exception failure) when (failure is InvalidOperationException or NotSupportedException)
        {
            // For example, a member for a header has the name of one for the body.
            return [];
        }
    }

    private JsonPropertyInfo? Find(MemberInfo? declared) => declared is null
        ? null
        : Array.Find(_members, each => (each.AttributeProvider as MemberInfo)?.Name == declared.Name);
}
