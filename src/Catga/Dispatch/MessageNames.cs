using System.Reflection;

namespace Catga.Dispatch;

/// <summary>Names a message outside this process. The generator's MessageReader must give the same result.</summary>
internal static class MessageNames
{
    internal static string Of(Type messageType) => RunEventNames.FindCommand(messageType) is { } command
        ? RunEventNames.Of(messageType, Of(command))
        : messageType.GetCustomAttribute<MessageNameAttribute>()?.Name ?? FullName(messageType);

    /// <summary>The former names, with the oldest first. They can include the current one.</summary>
    internal static string[] FormerOf(Type messageType) => RunEventNames.FindCommand(messageType) is { } command
        ? Array.ConvertAll(FormerOf(command), name => RunEventNames.Of(messageType, name))
        : messageType.GetCustomAttribute<MessageNameAttribute>()?.FormerNames ?? [];

    /// <summary>The name in recorded replies. It is the oldest one, which all releases of a program know.</summary>
    internal static string RecordedName(Type messageType) => FormerOf(messageType).FirstOrDefault() ?? Of(messageType);

    internal static string FullName(Type type)
    {
        if (!type.IsConstructedGenericType)
            return type.FullName ?? type.Name;

        string definition = type.GetGenericTypeDefinition().FullName!.Split('`')[0];
        return $"{definition}<{string.Join(',', type.GenericTypeArguments.Select(FullName))}>";
    }
}
