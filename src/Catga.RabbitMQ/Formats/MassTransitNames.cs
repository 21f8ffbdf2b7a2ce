using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Catga.RabbitMQ.Formats;

/// <summary>Calculates the names that MassTransit gives to types of messages and to their exchanges.</summary>
internal static class MassTransitNames
{
    internal const string Urn = "urn:message:";

    /// <summary>Returns the name of a type, such as <c>Shop:OrderPlaced</c>. Its URN contains the same name.</summary>
    internal static string Of(Type type) => Of(type, readsUrn: true);

    /// <summary>Returns the name used by a sender that ignores <c>[MessageUrn]</c>, as Preview 2 does.</summary>
    internal static string WithoutUrn(Type type) => Of(type, readsUrn: false);

    private static string Of(Type type, bool readsUrn)
    {
        if (type.GetCustomAttribute<MessageNameAttribute>(inherit: false) is { } given)
            return given.Name;
        if (readsUrn && FindArgument(type, "MassTransit.MessageUrnAttribute") is { } urn)
            return urn;

        string name = type.Name.Split('`')[0];
        for (Type? outer = type.DeclaringType; outer is not null; outer = outer.DeclaringType)
            name = $"{outer.Name}+{name}";
        string arguments = type.IsConstructedGenericType
            ? $"[[{string.Join("],[", type.GenericTypeArguments.Select(each => Of(each, readsUrn)))}]]"
            : "";
        return type.Namespace is null ? $"{name}{arguments}" : $"{type.Namespace}:{name}{arguments}";
    }

    /// <summary>Returns the exchange set by MassTransit's <c>[EntityName]</c>; null if there is none.</summary>
    internal static string? FindEntityName(Type type) => FindArgument(type, "MassTransit.EntityNameAttribute");

    /// <summary>Returns the exchange of a type. A type argument from the same namespace omits that namespace.</summary>
    internal static string ExchangeOf(string name)
    {
        int open = name.IndexOf("[[", StringComparison.Ordinal);
        if (open < 0)
            return name.Replace('+', '-');

        string scope = name[..(name.IndexOf(':', StringComparison.Ordinal) + 1)];
        IEnumerable<string> arguments =
            from argument in name[(open + 2)..^2].Split("],[")
            let isInScope = argument.StartsWith(scope, StringComparison.Ordinal)
            select ExchangeOf(isInScope ? argument[scope.Length..] : argument);
        return $"{ExchangeOf(name[..open])}--{string.Join("::", arguments)}--";
    }

    /// <summary>Lists the base classes and the interfaces under which other services may receive a message.</summary>
    [UnconditionalSuppressMessage(
        "Trimming", "IL2070", Justification = "An interface that was removed is used nowhere in this program.")]
    internal static IEnumerable<Type> BasesOf(Type type)
    {
        for (Type? each = type.BaseType; each is not null; each = each.BaseType)
        {
            if (IsOfTheApplication(each))
                yield return each;
        }

        foreach (Type each in type.GetInterfaces().Where(IsOfTheApplication))
            yield return each;
    }

    // A type that other services share can still have the attributes of MassTransit.
    private static string? FindArgument(Type type, string attribute) =>
        type.GetCustomAttributesData().FirstOrDefault(each => each.AttributeType.FullName == attribute)
            ?.ConstructorArguments[0].Value as string;

    private static bool IsOfTheApplication(Type type) =>
        type.Assembly != typeof(INotification).Assembly && !FrameworkTypes.IsOfDotNet(type);
}
