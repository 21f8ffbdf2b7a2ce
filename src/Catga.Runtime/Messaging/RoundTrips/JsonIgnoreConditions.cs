using System.Reflection;
using System.Text.Json.Serialization;

namespace Catga.Messaging;

/// <summary>Finds out why the serializer omits a member. Its contract shows only that it may.</summary>
internal static class JsonIgnoreConditions
{
    /// <summary>Returns the condition on a member, or else on its type; null if neither has one.</summary>
    /// <param name="declaration">The property or field.</param>
    /// <param name="owner">The type that is serialized, which can have inherited the member.</param>
    internal static JsonIgnoreCondition? Find(ICustomAttributeProvider? declaration, Type? owner = null) =>
        declaration is MemberInfo member ? Of(member) ?? Of(member.DeclaringType) ?? Of(owner) : null;

    private static JsonIgnoreCondition? Of(MemberInfo? target) =>
        target?.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition;
}
