namespace Catga.FromMediatR.Conversion;

/// <summary>Recognizes the types and methods of MediatR.</summary>
internal static class MediatRSymbols
{
    internal static bool IsOfMediatR(this ISymbol? symbol) =>
        symbol?.ContainingAssembly?.Name
            is "MediatR" or "MediatR.Contracts" or "MediatR.Extensions.Microsoft.DependencyInjection";

    internal static bool UsesMediatR(IAssemblySymbol assembly) =>
        assembly.Name is not ("MediatR" or "MediatR.Extensions.Microsoft.DependencyInjection")
        && assembly.Modules.Any(module =>
            module.ReferencedAssemblies.Any(reference => reference.Name is "MediatR" or "MediatR.Contracts"));

    internal static IEnumerable<INamedTypeSymbol> TypesOf(INamespaceOrTypeSymbol container) =>
        container.GetMembers().OfType<INamespaceOrTypeSymbol>().SelectMany(TypesOf).Concat(container.GetTypeMembers());

    internal static IEnumerable<ITypeSymbol> BasesOf(ITypeSymbol type) =>
        type.BaseType is { } parent ? [parent, .. BasesOf(parent), .. type.AllInterfaces] : type.AllInterfaces;

    // The symbols can come from different compilations, so their names are compared.
    internal static bool IsDerivedFrom(this ITypeSymbol type, ITypeSymbol parent) =>
        BasesOf(type).Any(each => each.Name == parent.Name && each.ToDisplayString() == parent.ToDisplayString());

    /// <summary>Lists the handler and behavior interfaces of a class, which can be unbound.</summary>
    internal static IEnumerable<INamedTypeSymbol> ContractsOf(INamedTypeSymbol type) =>
        (type.IsUnboundGenericType ? type.OriginalDefinition : type).AllInterfaces
            .Where(each => KindOf(each) != HandlerKind.None);

    /// <summary>Lists the methods with which a class implements one kind of interface.</summary>
    internal static IEnumerable<IMethodSymbol> HandleMethodsOf(INamedTypeSymbol type, HandlerKind kind) =>
        ContractsOf(type).Where(contract => KindOf(contract) == kind)
            .SelectMany(contract => contract.GetMembers("Handle"))
            .Select((type.IsUnboundGenericType ? type.OriginalDefinition : type).FindImplementationForInterfaceMember)
            .OfType<IMethodSymbol>();

    // In a compiled library, only an attribute marks an async method.
    internal static bool HasAsyncBody(this IMethodSymbol method) =>
        method.IsAsync || method.GetAttributes().Any(each => each.AttributeClass?.Name == "AsyncStateMachineAttribute");

    internal static bool IsAwaited(this InvocationExpressionSyntax call) =>
        (call.NextCall()?.NameOf()?.ToString() == "ConfigureAwait" ? call.NextCall()! : call).Parent
            is AwaitExpressionSyntax;

    /// <summary>Whether a node is in a statement that does something when control leaves it.</summary>
    internal static bool IsProtected(this SyntaxNode node) => node.Ancestors().Any(each =>
        each is TryStatementSyntax or UsingStatementSyntax or LockStatementSyntax or FixedStatementSyntax
        || (each is BlockSyntax block && block.Statements.OfType<LocalDeclarationStatementSyntax>()
            .Any(local => local.UsingKeyword.RawKind > 0 && local.SpanStart < node.SpanStart)));

    internal static bool IsBehavior(this INamedTypeSymbol contract) =>
        KindOf(contract) is HandlerKind.Behavior or HandlerKind.StreamBehavior;

    internal static bool IsMediator(this ISymbol? type) =>
        type.Is("IMediator") || type.Is("ISender") || type.Is("IPublisher");

    internal static bool Is(this ISymbol? symbol, string name) => symbol?.Name == name && symbol.IsOfMediatR();

    internal static bool IsQualified(this SimpleNameSyntax name) =>
        name.Parent is MemberBindingExpressionSyntax or AliasQualifiedNameSyntax
        || (name.Parent as QualifiedNameSyntax)?.Right == name
        || (name.Parent as MemberAccessExpressionSyntax)?.Name == name;

    internal static SimpleNameSyntax? NameOf(this InvocationExpressionSyntax call) => call.Expression switch
    {
        MemberAccessExpressionSyntax access => access.Name,
        MemberBindingExpressionSyntax access => access.Name,
        var other => other as SimpleNameSyntax,
    };

    /// <summary>Returns the call whose receiver an expression is; null if there is none.</summary>
    internal static InvocationExpressionSyntax? NextCall(this ExpressionSyntax receiver) =>
        (receiver.Parent as MemberAccessExpressionSyntax)?.Expression == receiver
            ? receiver.Parent!.Parent as InvocationExpressionSyntax
            : null;

    internal static HandlerKind KindOf(INamedTypeSymbol contract) => !contract.IsOfMediatR()
        ? HandlerKind.None
        : contract.MetadataName switch
        {
            "IRequestHandler`2" => HandlerKind.Request,
            "IRequestHandler`1" => HandlerKind.VoidRequest,
            "INotificationHandler`1" => HandlerKind.Notification,
            "IStreamRequestHandler`2" => HandlerKind.Stream,
            "IPipelineBehavior`2" => HandlerKind.Behavior,
            "IStreamPipelineBehavior`2" => HandlerKind.StreamBehavior,
            _ => HandlerKind.None,
        };

    /// <summary>Determines which MediatR <c>Handle</c> method a method is, implements or overrides.</summary>
    internal static HandlerKind KindOf(IMethodSymbol? method)
    {
        if (method?.Name.EndsWith("Handle", StringComparison.Ordinal) != true)
            return HandlerKind.None;

        method = method.OriginalDefinition;
        INamedTypeSymbol owner = method.ContainingType;
        IEnumerable<INamedTypeSymbol> contracts = owner.IsOfMediatR()
            ? [owner]
            : owner.AllInterfaces.Where(contract => contract.GetMembers("Handle").Any(member =>
                SymbolEqualityComparer.Default.Equals(owner.FindImplementationForInterfaceMember(member), method)));
        HandlerKind kind = contracts.Select(KindOf).FirstOrDefault(each => each != HandlerKind.None);
        return kind == HandlerKind.None ? KindOf(method.OverriddenMethod) : kind;
    }

    internal static bool IsNext(this ITypeSymbol? type) =>
        type.Is("RequestHandlerDelegate") || type.Is("StreamHandlerDelegate");

    /// <summary>The <c>T</c> of a <c>Task&lt;T&gt;</c>; null for a <c>Task</c>.</summary>
    internal static ITypeSymbol? ResponseOf(IMethodSymbol method) =>
        (method.ReturnType as INamedTypeSymbol)?.TypeArguments.FirstOrDefault();
}

internal enum HandlerKind
{
    None,
    Request,
    VoidRequest,
    Notification,
    Stream,
    Behavior,
    StreamBehavior,
}
