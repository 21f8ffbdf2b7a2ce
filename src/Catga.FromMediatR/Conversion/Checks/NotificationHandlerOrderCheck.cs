namespace Catga.FromMediatR.Conversion;

/// <summary>Flags a notification whose handlers may run in a different order after the conversion.</summary>
/// <remarks>MediatR uses the order of the types in the assembly. Catga uses their full names.</remarks>
internal static class NotificationHandlerOrderCheck
{
    internal static IEnumerable<ITypeSymbol> NotificationsOf(INamedTypeSymbol handler) =>
        from contract in handler.AllInterfaces
        where MediatRSymbols.KindOf(contract) == HandlerKind.Notification
        select contract.TypeArguments[0];

    internal static void Check(FileConversion file, TypeDeclarationSyntax declaration, INamedTypeSymbol handler)
    {
        foreach (ITypeSymbol notification in NotificationsOf(handler))
        {
            INamedTypeSymbol[] exact = [.. file.Project.Solution.HandlersOf(notification)];
            INamedTypeSymbol[] all =
                [.. exact.Concat(MediatRSymbols.BasesOf(notification).SelectMany(file.Project.Solution.HandlersOf))];
            string[] names = [.. all.Select(NameOf).Distinct(StringComparer.Ordinal).Order()];

            // One warning is enough, so only the last handler gets it.
            if (names.Length < 2 || exact.Select(NameOf).Order().LastOrDefault() != NameOf(handler))
                continue;

            if (all.Any(each => each.ContainingAssembly.Name != handler.ContainingAssembly.Name))
            {
                file.Flag(declaration, $"The handlers of {notification.Name} are in several projects, so their order "
                    + "may change. If it matters, add [HandlerOrder].");
                continue;
            }

            INamedTypeSymbol[] old =
                [.. InMetadataOrder(handler.ContainingAssembly).Where(each => names.Contains(NameOf(each)))];
            if (!old.Select(NameOf).SequenceEqual(names, StringComparer.Ordinal))
            {
                file.Flag(declaration, $"MediatR ran the handlers of {notification.Name} in this order: "
                    + $"{string.Join(", ", old.Select(each => file.Display(each, declaration)))}. Catga sorts them by "
                    + "name. If the order matters, add [HandlerOrder].");
            }
        }
    }

    private static IEnumerable<string> Order(this IEnumerable<string> names) =>
        names.OrderBy(name => name, StringComparer.Ordinal);

    private static string NameOf(INamedTypeSymbol type) =>
        type.ContainingType is { } outer ? $"{NameOf(outer)}+{type.MetadataName}" : type.ToDisplayString();

    // The compiler writes the types of a namespace, then its namespaces in reverse order, and nested types last.
    private static List<INamedTypeSymbol> InMetadataOrder(IAssemblySymbol assembly)
    {
        List<INamedTypeSymbol> types = [.. TopLevelTypesOf(assembly.GlobalNamespace)];
        for (int index = 0; index < types.Count; index++)
            types.AddRange(types[index].GetTypeMembers());
        return types;
    }

    private static IEnumerable<INamedTypeSymbol> TopLevelTypesOf(INamespaceSymbol space) =>
        space.GetMembers().OfType<INamedTypeSymbol>()
            .Concat(space.GetMembers().OfType<INamespaceSymbol>().Reverse().SelectMany(TopLevelTypesOf));
}
