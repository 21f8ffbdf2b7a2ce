namespace Catga.FromMediatR.Converting;

/// <summary>Converts the heads of handlers, behaviors and interfaces.</summary>
internal static class TypeDeclarations
{
    internal static void Convert(FileMove move, TypeDeclarationSyntax declaration)
    {
        if (move.Model.GetDeclaredSymbol(declaration) is not { } type || declaration.BaseList is not { } bases
            || !type.AllInterfaces.Any(MediatRSymbols.IsOfMediatR))
        {
            return;
        }

        // The interfaces of Catga are invariant.
        foreach (TypeParameterSyntax parameter in declaration.TypeParameterList?.Parameters ?? [])
        {
            if (parameter.VarianceKeyword.RawKind > 0
                && bases.DescendantTokens().Any(token => token.ValueText == parameter.Identifier.ValueText))
            {
                move.Edits.Replace(parameter.VarianceKeyword.SpanStart, parameter.Identifier.SpanStart, "");
            }
        }

        if (type.TypeKind == TypeKind.Interface)
            return;

        Processors.Convert(move, declaration, type);
        if (bases.Types.Any(each => move.SymbolOf(each.Type) is { Name: "IMediator" or "ISender" or "IPublisher" }))
            move.Leave(declaration, "Implement the methods of Catga in this class, or use a mocking library.");

        INamedTypeSymbol[] contracts =
            [.. type.AllInterfaces.Where(each => MediatRSymbols.KindOf(each) != HandlerKind.None)];
        if (contracts.Length > 0 && IsFirstPart(declaration, type))
            ConvertHandler(move, declaration, type, contracts);
    }

    private static void ConvertHandler(
        FileMove move, TypeDeclarationSyntax declaration, INamedTypeSymbol type, INamedTypeSymbol[] contracts)
    {
        // A base class of MediatR is reported with its name.
        if (!type.BaseType.IsOfMediatR() && contracts.SelectMany(each => each.GetMembers("Handle")).Any(member =>
            MediatRSymbols.KindOf(type.FindImplementationForInterfaceMember(member) as IMethodSymbol) == default))
        {
            move.Leave(declaration, "This class inherits Handle from a class that is no handler. Add HandleAsync.");
        }

        if (!type.IsAbstract)
            NewlyActive.CheckHandler(move, declaration, type);
        if (type is { IsAbstract: false, IsGenericType: true }
            && contracts.Any(each => !each.Name.EndsWith("Behavior", StringComparison.Ordinal)))
        {
            move.Leave(declaration, "Catga does not find a generic handler. Register each of its uses with "
                + "AddRequestHandler or AddNotificationHandler, and add [NotRegistered].");
        }

        // MediatR creates an instance for each message. Only a class without state and services cannot notice that.
        // On a base class, the attribute says that its fields may change.
        if ((type.IsAbstract ? type.GetMembers().Any(IsChangeable) : HasState(type))
            && !type.GetAttributes().Any(each => each.AttributeClass?.Name == "LifetimeAttribute"))
        {
            string attribute = move.OfCatga($"[Lifetime({move.Lifetime("Transient", declaration)})]");
            move.Edits.Before(declaration.SpanStart, attribute + move.Break(declaration.SpanStart));
        }
    }

    private static bool IsChangeable(ISymbol member) => member is IFieldSymbol { IsStatic: false, IsReadOnly: false };

    private static bool HasState(INamedTypeSymbol? type) =>
        type is { SpecialType: not SpecialType.System_Object }
        && (type.InstanceConstructors.Any(constructor => !constructor.IsImplicitlyDeclared)
            || type.GetMembers().Any(member => member is IFieldSymbol { IsStatic: false })
            || type.Interfaces.Any(each => each.Name is "IDisposable" or "IAsyncDisposable")
            || HasState(type.BaseType));

    private static bool IsFirstPart(TypeDeclarationSyntax declaration, INamedTypeSymbol type) =>
        declaration == type.DeclaringSyntaxReferences.Select(part => part.GetSyntax())
            .First(part => part is TypeDeclarationSyntax { BaseList: not null });
}
