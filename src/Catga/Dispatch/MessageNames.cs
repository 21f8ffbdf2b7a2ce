using System.Reflection;

namespace Catga.Dispatch;

/// <summary>
/// Determines the name of a message outside this process. The generator's MessageReader must give the same result.
/// </summary>
internal static class MessageNames
{
    internal static string Of(Type messageType) =>
        messageType.GetCustomAttribute<MessageNameAttribute>()?.Name ?? FullName(messageType);

    internal static string FullName(Type type)
    {
        if (!type.IsConstructedGenericType)
            return type.FullName ?? type.Name;

        string definition = type.GetGenericTypeDefinition().FullName!.Split('`')[0];
        return $"{definition}<{string.Join(',', type.GenericTypeArguments.Select(FullName))}>";
    }
}
