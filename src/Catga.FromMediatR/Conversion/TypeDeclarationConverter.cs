namespace Catga.FromMediatR.Conversion;

/// <summary>Converts the declaration headers of handlers, behaviors and interfaces.</summary>
internal static class TypeDeclarationConverter
{
    internal static void Convert(FileConversion file, TypeDeclarationSyntax declaration)
    {
        if (file.Model.GetDeclaredSymbol(declaration) is not { } type || declaration.BaseList is not { } bases
            || !type.AllInterfaces.Any(MediatRSymbols.IsOfMediatR))
        {
            return;
        }

        // The interfaces of Catga are invariant, so remove in and out.
        foreach (TypeParameterSyntax parameter in declaration.TypeParameterList?.Parameters ?? [])
        {
            if (parameter.VarianceKeyword.RawKind > 0
                && bases.DescendantTokens().Any(token => token.ValueText == parameter.Identifier.ValueText))
            {
                file.Edits.Replace(parameter.VarianceKeyword.SpanStart, parameter.Identifier.SpanStart, "");
            }
        }

        if (type.TypeKind == TypeKind.Interface)
            return;

        ProcessorConverter.Convert(file, declaration, type);
        NewlyActiveHandlerCheck.CheckConstraint(file, declaration, type);
        if (bases.Types.Any(each => file.SymbolOf(each.Type) is { Name: "IMediator" or "ISender" or "IPublisher" }))
            file.Flag(declaration, "Implement Catga's methods in this class, or use a mocking library.");

        INamedTypeSymbol[] contracts = [.. MediatRSymbols.ContractsOf(type)];
        if (contracts.Length > 0 && IsFirstPart(declaration, type))
            ConvertHandler(file, declaration, type, contracts);
    }

    private static void ConvertHandler(
        FileConversion file, TypeDeclarationSyntax declaration, INamedTypeSymbol type, INamedTypeSymbol[] contracts)
    {
        // A base class of MediatR is reported with its name.
        if (!type.BaseType.IsOfMediatR() && contracts.SelectMany(each => each.GetMembers("Handle")).Any(member =>
            MediatRSymbols.KindOf(type.FindImplementationForInterfaceMember(member) as IMethodSymbol) == default))
        {
            file.Flag(declaration, "This class inherits Handle from a non-handler class. Add HandleAsync.");
        }

        if (!type.IsAbstract)
        {
            NewlyActiveHandlerCheck.CheckHandler(file, declaration, type);
            NotificationHandlerOrderCheck.Check(file, declaration, type);
        }

        foreach (INamedTypeSymbol contract in contracts.Where(each => !each.IsBehavior()))
            CheckResponse(file, declaration, contract);

        if (type is { IsAbstract: false, IsGenericType: true } && !contracts.All(MediatRSymbols.IsBehavior))
        {
            file.Flag(declaration, "Catga does not register a generic handler. Register each closed type with "
                + "AddRequestHandler or AddNotificationHandler, and add [NotRegistered].");
        }
    }

    // The request interfaces of MediatR are covariant, so a handler could declare a wider response than its request.
    private static void CheckResponse(FileConversion file, TypeDeclarationSyntax declaration, INamedTypeSymbol contract)
    {
        if (contract.TypeArguments is not [var request, var response])
            return;

        ITypeSymbol[] declared =
        [
            .. request.AllInterfaces.Where(each => each.Is("IRequest") || each.Is("IStreamRequest"))
                .SelectMany(each => each.TypeArguments),
        ];
        if (declared.Length > 0 && declared.All(each => Differ(each, response)))
        {
            file.Flag(declaration, $"{request.Name} declares the response {file.Display(declared[0], declaration)}, "
                + $"but this handler returns {file.Display(response, declaration)}. Use the same type in both.");
        }
    }

    private static bool Differ(ITypeSymbol one, ITypeSymbol other) => one.Name != other.Name
        || (one.NullableAnnotation, other.NullableAnnotation)
            is (NullableAnnotation.NotAnnotated, NullableAnnotation.Annotated)
        || (one is INamedTypeSymbol first && other is INamedTypeSymbol second
            && first.TypeArguments.Zip(second.TypeArguments, Differ).Contains(true));

    private static bool IsFirstPart(TypeDeclarationSyntax declaration, INamedTypeSymbol type) =>
        declaration == type.DeclaringSyntaxReferences.Select(part => part.GetSyntax())
            .First(part => part is TypeDeclarationSyntax { BaseList: not null });
}
