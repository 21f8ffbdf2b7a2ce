using Catga.SourceGen.Models;
using Microsoft.CodeAnalysis;

namespace Catga.SourceGen.Reading;

/// <summary>Reads the names of a message that generated code needs.</summary>
internal static class MessageReader
{
    internal static MessageModel Read(INamedTypeSymbol message) => new(
        message.FullName(),
        message.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat),
        message.ContainingNamespace is { IsGlobalNamespace: false } space ? space.ToDisplayString() : "",
        GeneratedIdentifiers.Of(message),
        WireName(message));

    /// <summary>Returns the name outside the process. MessageNames must give the same result at run time.</summary>
    internal static string WireName(INamedTypeSymbol message) =>
        (message.OriginalDefinition.Is(KnownTypeNames.RunFailed)
            || message.OriginalDefinition.Is(KnownTypeNames.RunStopped))
        && message.TypeArguments[0] is INamedTypeSymbol command
            ? $"{message.Name}<{WireName(command)}>"
            : message.GetAttributes()
                .FirstOrDefault(each => each.AttributeClass.Is(KnownTypeNames.MessageNameAttribute))
                ?.ConstructorArguments.FirstOrDefault().Value as string ?? DefaultName(message);

    /// <summary>The base types and interfaces of a notification that are also notifications.</summary>
    internal static EquatableArray<string> NotificationBases(INamedTypeSymbol notification) =>
        notification.SelfAndBases().Skip(1).Concat(notification.AllInterfaces)
            .Where(each => each.Is(KnownTypeNames.Notification)
                || each.ImplementationsOf(KnownTypeNames.Notification).Any())
            .Select(each => each.FullName())
            .ToEquatableArray();

    private static string DefaultName(ITypeSymbol type)
    {
        if (type is IArrayTypeSymbol array)
            return DefaultName(array.ElementType) + "[]";
        if (type is not INamedTypeSymbol named)
            return type.MetadataName;

        string name = named.OriginalDefinition.MetadataFullName();
        return named.TypeArguments.IsEmpty
            ? name
            : $"{name.Split('`')[0]}<{string.Join(",", named.TypeArguments.Select(DefaultName))}>";
    }
}
