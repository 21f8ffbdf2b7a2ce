namespace Catga.FromMediatR.Converting;

/// <summary>Reports the handlers and behaviors that Catga calls where MediatR has not.</summary>
internal static class NewlyActive
{
    /// <summary>MediatR calls the handler of a base type only for notifications that have their own handler.</summary>
    internal static void CheckHandler(FileMove move, TypeDeclarationSyntax declaration, INamedTypeSymbol handler)
    {
        IEnumerable<INamedTypeSymbol> reached =
            from handled in NotificationsOf(handler)
            where !handled.IsSealed
            from derived in move.Project.Types
            where derived is { IsAbstract: false, IsGenericType: false } && IsDerived(derived, handled)
            where !move.Project.Types.SelectMany(NotificationsOf).Contains(derived, SymbolEqualityComparer.Default)
            select derived;
        if (reached.FirstOrDefault() is { } example)
        {
            move.Leave(declaration, $"Catga also calls this handler for derived notifications, such as {example.Name}. "
                + "MediatR has not. Check that it should run.");
        }
    }

    /// <summary>The container closes a generic behavior with the request and the response as they are.</summary>
    internal static void CheckBehavior(FileMove move, InvocationExpressionSyntax registration, INamedTypeSymbol type)
    {
        INamedTypeSymbol behavior = type.OriginalDefinition;
        if (type.IsUnboundGenericType && behavior.AllInterfaces.Any(contract =>
            MediatRSymbols.KindOf(contract) != HandlerKind.None
            && !behavior.TypeParameters.Select(each => each.Name)
                .SequenceEqual(contract.TypeArguments.Select(each => each.ToDisplayString()), StringComparer.Ordinal)))
        {
            move.Leave(registration, $"Catga calls {type.Name} for each request that fits. MediatR can have skipped "
                + "it, because its type parameters differ from those of its interface. Check that it should run.");
        }
    }

    /// <summary><c>AddCatga()</c> registers all referenced projects, also a module whose own call is skipped.</summary>
    internal static void CheckCall(FileMove move, InvocationExpressionSyntax call, IMethodSymbol method)
    {
        if (!IsConditional(call) || !(method.ReducedFrom ?? method).Parameters.Any(IsForRegistrations))
            return;

        IAssemblySymbol module = method.ContainingAssembly;
        bool addsHandlers = SymbolEqualityComparer.Default.Equals(module, move.Model.Compilation.Assembly)
            ? method.DeclaringSyntaxReferences.Any(source => source.GetSyntax().ToString().Contains("AddMediatR"))
            : method.Is("AddMediatR") || move.Project.Types.Any(type =>
                SymbolEqualityComparer.Default.Equals(type.ContainingAssembly, module) && NotificationsOf(type).Any());
        if (addsHandlers)
        {
            move.Leave(call, "AddCatga() registers the handlers of all referenced projects, whatever this condition "
                + "says. Give optional handlers [NotRegistered], and call AddNotificationHandler under the condition.");
        }
    }

    private static bool IsConditional(SyntaxNode call) => call.Ancestors().Any(each =>
        each is IfStatementSyntax or ConditionalExpressionSyntax or SwitchSectionSyntax or SwitchExpressionArmSyntax);

    private static bool IsForRegistrations(IParameterSymbol parameter) =>
        parameter.Type.Name is "IServiceCollection" or "IHostApplicationBuilder" or "WebApplicationBuilder";

    private static IEnumerable<ITypeSymbol> NotificationsOf(INamedTypeSymbol handler) =>
        from contract in handler.AllInterfaces
        where MediatRSymbols.KindOf(contract) == HandlerKind.Notification
        select contract.TypeArguments[0];

    private static bool IsDerived(INamedTypeSymbol type, ITypeSymbol parent) =>
        type.AllInterfaces.Contains(parent, SymbolEqualityComparer.Default)
        || (type.BaseType is { } above
            && (SymbolEqualityComparer.Default.Equals(above, parent) || IsDerived(above, parent)));
}
