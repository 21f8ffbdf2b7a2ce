using System.Reflection;
using System.Text.Json.Serialization;

namespace Catga.Messaging;

/// <summary>Finds out why the serializer omits a member. Its contract shows only that it may.</summary>
internal static class JsonIgnoreConditions
{
    /// <summary>Returns the condition on a member, or else on its type; null if neither has one.</summary>
    internal static JsonIgnoreCondition? Find(ICustomAttributeProvider? declaration) => declaration is MemberInfo member
        ? (member.GetCustomAttribute<JsonIgnoreAttribute>(inherit: false)
            ?? member.DeclaringType?.GetCustomAttribute<JsonIgnoreAttribute>(inherit: false))?.Condition
        : null;
}
