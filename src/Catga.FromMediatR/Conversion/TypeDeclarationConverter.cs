namespace Catga.FromMediatR.Conversion;

/// <summary>Converts the declaration headers of handlers, behaviors and interfaces.</summary>
internal static class TypeDeclarationConverter
{
    internal static void Convert(FileConversion move, TypeDeclarationSyntax declaration)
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

        ProcessorConverter.Convert(move, declaration, type);
        NewlyActiveHandlerCheck.CheckConstraint(move, declaration, type);
        if (bases.Types.Any(each => move.SymbolOf(each.Type) is { Name: "IMediator" or "ISender" or "IPublisher" }))
            move.Flag(declaration, "Implement Catga's methods in this class, or use a mocking library.");

        INamedTypeSymbol[] contracts = [.. MediatRSymbols.ContractsOf(type)];
        if (contracts.Length > 0 && IsFirstPart(declaration, type))
            ConvertHandler(move, declaration, type, contracts);
    }

    private static void ConvertHandler(
        FileConversion move, TypeDeclarationSyntax declaration, INamedTypeSymbol type, INamedTypeSymbol[] contracts)
    {
        // A base class of MediatR is reported with its name.
        if (!type.BaseType.IsOfMediatR() && contracts.SelectMany(each => each.GetMembers("Handle")).Any(member =>
            MediatRSymbols.KindOf(type.FindImplementationForInterfaceMember(member) as IMethodSymbol) == default))
        {
            move.Flag(declaration, "This class inherits Handle from a non-handler class. Add HandleAsync.");
        }

        if (!type.IsAbstract)
        {
            NewlyActiveHandlerCheck.CheckHandler(move, declaration, type);
            NotificationHandlerOrderCheck.Check(move, declaration, type);
        }

        if (type is { IsAbstract: false, IsGenericType: true } && !contracts.All(MediatRSymbols.IsBehavior))
        {
            move.Flag(declaration, "Catga does not register a generic handler. Register each closed type with "
                + "AddRequestHandler or AddNotificationHandler, and add [NotRegistered].");
        }
    }

    private static bool IsFirstPart(TypeDeclarationSyntax declaration, INamedTypeSymbol type) =>
        declaration == type.DeclaringSyntaxReferences.Select(part => part.GetSyntax())
            .First(part => part is TypeDeclarationSyntax { BaseList: not null });
}
