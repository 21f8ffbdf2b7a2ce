namespace Catga.FromMediatR.Conversion;

/// <summary>Flags the handlers and behaviors that Catga calls where MediatR did not.</summary>
internal static class NewlyActiveHandlerCheck
{
    /// <summary>MediatR calls the handler of a base type only for notifications that have their own handler.</summary>
    internal static void CheckHandler(FileConversion file, TypeDeclarationSyntax declaration, INamedTypeSymbol handler)
    {
        SolutionFacts solution = file.Project.Solution;
        IEnumerable<INamedTypeSymbol> reached =
            from contract in MediatRSymbols.ContractsOf(handler)
            let handled = contract.TypeArguments[0]
            where !contract.IsBehavior() && !handled.IsSealed
            from derived in solution.Types
            where !derived.IsAbstract && derived.IsDerivedFrom(handled) && !solution.HandlersOf(derived).Any()
            select derived;
        if (reached.FirstOrDefault() is { } example)
        {
            file.Flag(declaration, $"Catga also calls this handler for derived messages, such as {example.Name}. "
                + "MediatR did not. Check that it should run.");
        }
    }

    /// <summary>From version 12, a MediatR request without a response is not an <c>IRequest&lt;Unit&gt;</c>.</summary>
    internal static void CheckConstraint(
        FileConversion file, TypeDeclarationSyntax declaration, INamedTypeSymbol behavior)
    {
        IEnumerable<INamedTypeSymbol> reached =
            from contract in behavior.AllInterfaces
            where !behavior.IsAbstract && (contract.Is("IPipelineBehavior") || contract.Is(ProcessorConverter.After))
            let constraints = (contract.TypeArguments[0] as ITypeParameterSymbol)?.ConstraintTypes ?? []
            where constraints.Any(HasResponse)
            from request in file.Project.Solution.Types
            where !request.IsAbstract && request.AllInterfaces.Any(each => each.Is("IRequest"))
                && !request.AllInterfaces.Any(HasResponse)
                && constraints.All(constraint => HasResponse(constraint) || request.IsDerivedFrom(constraint))
            select request;
        if (reached.FirstOrDefault() is { } example)
        {
            file.Flag(declaration, "Catga also runs this class for requests without a response, such as "
                + $"{example.Name}. MediatR did not. To skip them, call next directly if the request is IRequest.");
        }
    }

    /// <summary>The container closes a generic behavior with the request and the response as they are.</summary>
    internal static void CheckBehavior(FileConversion file, SyntaxNode registration, INamedTypeSymbol type)
    {
        INamedTypeSymbol behavior = type.OriginalDefinition;
        if (type.IsUnboundGenericType && MediatRSymbols.ContractsOf(behavior).Any(contract =>
            !behavior.TypeParameters.Select(each => each.Name)
                .SequenceEqual(contract.TypeArguments.Select(each => each.ToDisplayString()), StringComparer.Ordinal)))
        {
            file.Flag(registration, $"Catga runs {type.Name} for each matching request. MediatR may have skipped "
                + "it, because its type parameters differ from those of its interface. Check that it should run.");
        }
    }

    /// <summary><c>AddCatga()</c> registers all referenced projects, even a module whose own call is skipped.</summary>
    internal static void CheckCall(FileConversion file, InvocationExpressionSyntax call, IMethodSymbol method)
    {
        if (!IsConditional(call) || !(method.ReducedFrom ?? method).Parameters.Any(IsForRegistrations))
            return;

        IAssemblySymbol module = method.ContainingAssembly;
        bool addsHandlers = SymbolEqualityComparer.Default.Equals(module, file.Model.Compilation.Assembly)
            ? method.DeclaringSyntaxReferences.Any(source => source.GetSyntax().ToString().Contains("AddMediatR"))
            : method.Is("AddMediatR") || file.Project.Solution.Types.Any(type =>
                type.ContainingAssembly.Name == module.Name
                && NotificationHandlerOrderCheck.NotificationsOf(type).Any());
        if (addsHandlers)
        {
            file.Flag(call, "AddCatga() registers the handlers of all referenced projects, regardless of this "
                + "condition. Mark optional handlers [NotRegistered], and call AddNotificationHandler conditionally.");
        }
    }

    private static bool HasResponse(ITypeSymbol type) =>
        type is INamedTypeSymbol { IsGenericType: true } && type.Is("IRequest");

    private static bool IsConditional(SyntaxNode call) => call.Ancestors().Any(each =>
        each is IfStatementSyntax or ConditionalExpressionSyntax or SwitchSectionSyntax or SwitchExpressionArmSyntax
        || (each is BlockSyntax block && block.Statements.OfType<IfStatementSyntax>().Any(
            guard => guard.SpanStart < call.SpanStart && guard.DescendantNodes().Any(IsReturn))));

    private static bool IsReturn(SyntaxNode node) => node is ReturnStatementSyntax or ContinueStatementSyntax;

    private static bool IsForRegistrations(IParameterSymbol parameter) =>
        parameter.Type.Name is "IServiceCollection" or "IHostApplicationBuilder" or "WebApplicationBuilder";
}
