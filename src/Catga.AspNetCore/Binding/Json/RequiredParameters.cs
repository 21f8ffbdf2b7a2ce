using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Catga.Messaging;

namespace Catga.AspNetCore.Binding;

/// <summary>Keeps System.Text.Json from passing 0 or null for a constructor parameter that a client omits.</summary>
internal static class RequiredParameters
{
    /// <summary>Whether the default of a member's type is the usual meaning of an omitted value.</summary>
    /// <remarks>A new entity has no ID, and a struct such as <c>Optional&lt;T&gt;</c> records the omission.</remarks>
    internal static bool CanOmit(string name, Type type) => name is "Id" or "id" or "ID"
        || type == typeof(bool) || type == typeof(JsonElement) || type is { IsValueType: true, IsGenericType: true };

    /// <summary>Requires the parameters of an object inside a request.</summary>
    internal static void Require(JsonTypeInfo contract)
    {
        foreach (JsonPropertyInfo member in contract.Properties)
        {
            if (IsRequired(member) && !RequestMember.IsOfIdentity(contract.Type, member.AssociatedParameter!.Name))
            {
                // The serializer demands a setter for a required member, even if the constructor takes the value.
                member.Set ??= static (_, _) => { };
                member.IsRequired = true;
            }
        }
    }

    internal static bool IsRequired(JsonPropertyInfo member) =>
        member is { AssociatedParameter: { HasDefaultValue: false, IsNullable: false, IsMemberInitializer: false } }
        && !member.IsExtensionData
        && !CanOmit(member.AssociatedParameter.Name, member.PropertyType)
        && !IsOmittedOnPurpose(member.AttributeProvider, member.PropertyType, member.Options);

    /// <summary>Whether the serializer ignores a member, or omits its zero, so that a client does the same.</summary>
    internal static bool IsOmittedOnPurpose(
        ICustomAttributeProvider? member, Type type, JsonSerializerOptions options) =>
        (JsonIgnoreConditions.Find(member) ?? options.DefaultIgnoreCondition) switch
        {
            JsonIgnoreCondition.Always or JsonIgnoreCondition.WhenReading => true,
            JsonIgnoreCondition.WhenWritingDefault => type.IsValueType,
            _ => false,
        };
}
