namespace Catga.FromMediatR.Conversion;

/// <summary>Compares the assemblies that <c>AddMediatR</c> scans with those that <c>AddCatga</c> registers.</summary>
internal sealed class AssemblyScanComparison(SolutionFacts solution)
{
    /// <summary>Returns the names of the scanned assemblies, with null for one that is not constant.</summary>
    internal string?[] ListAssemblies(IInvocationOperation setup) =>
    [
        .. setup.DescendantsAndSelf().OfType<IInvocationOperation>()
            .Where(call => call == setup || IsScan(call.TargetMethod))
            .SelectMany(call => call.TargetMethod.TypeArguments
                .Select(type => (type as INamedTypeSymbol)?.ContainingAssembly?.Name)
                .Concat(call.Arguments
                    .Where(argument => argument.Parameter?.Type.Name is not ("IServiceCollection" or "Action"))
                    .SelectMany(argument => Read(argument.Value)))),
    ];

    internal static bool IsScan(IMethodSymbol method) =>
        method.IsOfMediatR() && method.Name.StartsWith("RegisterServicesFrom", StringComparison.Ordinal);

    /// <summary>Returns advice for each way in which the handlers can differ after the conversion.</summary>
    internal IEnumerable<string> Compare(IInvocationOperation setup)
    {
        Compilation project = setup.SemanticModel!.Compilation;
        string?[] own = ListAssemblies(setup);
        string?[] others =
        [
            .. solution.CallsBeside(setup.Syntax, "AddMediatR")
                .Where(other => other.TargetMethod.Is("AddMediatR") && solution.IsReachable(other.Syntax, project))
                .SelectMany(ListAssemblies),
        ];
        if (own.Contains(null, StringComparer.Ordinal))
        {
            yield return "The assemblies to scan are not constant. AddCatga() registers only the handlers of this "
                + "project and its references, so call it in a project that references all handlers.";
        }

        foreach (string name in AssembliesWith(kind => kind == HandlerKind.Notification)
            .Where(name => own.Contains(name, StringComparer.Ordinal) && solution.IsReachable(setup.Syntax, project))
            .Where(name => others.Contains(name, StringComparer.Ordinal) || solution.CanRunTwice(setup.Syntax)))
        {
            yield return $"AddMediatR may scan {name} more than once. If it did, MediatR called each notification "
                + "handler twice. Catga calls it once.";
        }

        if (!solution.IsComplete)
            yield break;

        string?[] scanned = [.. own, .. others];
        foreach (string name in AssembliesWith(kind => kind is not (HandlerKind.Behavior or HandlerKind.StreamBehavior))
            .Where(name => SolutionFacts.SeesAssembly(project, name) && solution.HasProject(name))
            .Where(name => scanned.All(each => each is not null && each != name)))
        {
            yield return $"AddCatga() also registers the handlers in {name}, which MediatR did not scan. Mark those "
                + "that must not run [NotRegistered].";
        }

        foreach (string name in SolutionFacts.LibrariesOf(project).Select(library => library.Name)
            .Where(name => !solution.HasProject(name)))
        {
            yield return $"The library {name} uses MediatR and was not converted. Replace the types that you use "
                + "from it, or keep MediatR for them.";
        }
    }

    private IEnumerable<string> AssembliesWith(Func<HandlerKind, bool> isWanted) => solution.Types
        .Where(type => !type.IsAbstract && MediatRSymbols.ContractsOf(type).Select(MediatRSymbols.KindOf).Any(isWanted))
        .Select(type => type.ContainingAssembly.Name).Distinct(StringComparer.Ordinal);

    private IEnumerable<string?> Read(IOperation? value) => value switch
    {
        IConversionOperation conversion => Read(conversion.Operand),
        IArrayCreationOperation { Initializer: { } array } => array.ElementValues.SelectMany(Read),
        ICollectionExpressionOperation collection => collection.Elements.SelectMany(Read),
        ITypeOfOperation { TypeOperand: INamedTypeSymbol type } => [type.ContainingAssembly?.Name],
        IPropertyReferenceOperation { Property.Name: "Assembly", Instance: { Type.Name: "Type" or "TypeInfo" } type } =>
            Read(type),
        IInvocationOperation { TargetMethod.ContainingNamespace.Name: "Reflection" } call =>
            call.TargetMethod.Name switch
            {
                "GetTypeInfo" or "GetAssembly" => Read(call.Arguments[0].Value),
                "GetExecutingAssembly" => [call.SemanticModel!.Compilation.Assembly.Name],
                _ => [null],
            },
        { Type.Name: "Assembly" or "Type" } => Read(FindOnlyValue(value)),
        _ => [null],
    };

    // Returns the initializer of a variable that nothing else assigns.
    private IOperation? FindOnlyValue(IOperation reference)
    {
        ISymbol? variable = reference switch
        {
            ILocalReferenceOperation local => local.Local,
            IFieldReferenceOperation { Field: { IsStatic: true, IsReadOnly: true } field } => field,
            IPropertyReferenceOperation { Property: { IsStatic: true, IsReadOnly: true } property } => property,
            _ => null,
        };
        SyntaxNode? declaration = variable?.DeclaringSyntaxReferences.FirstOrDefault()?.GetSyntax();
        ExpressionSyntax? value = declaration switch
        {
            VariableDeclaratorSyntax declarator => declarator.Initializer?.Value,
            PropertyDeclarationSyntax property => property.Initializer?.Value ?? property.ExpressionBody?.Expression,
            _ => null,
        };
        return value is null || value.SyntaxTree.GetRoot().DescendantNodes().OfType<AssignmentExpressionSyntax>()
            .Any(assignment => assignment.Left.GetLastToken().ValueText == variable!.Name)
            ? null
            : solution.FindOperation(ResponseExpressionConverter.Unwrap(value));
    }
}
