namespace Catga.FromMediatR.Conversion;

/// <summary>The types and registrations of all projects. The analyzer, unlike the fix, has only one project.</summary>
internal sealed class SolutionFacts
{
    private readonly Compilation[] _projects;
    private readonly Lazy<INamedTypeSymbol[]> _types;
    private readonly Lazy<ILookup<string, INamedTypeSymbol>> _handlers;
    private readonly Lazy<ILookup<string?, InvocationExpressionSyntax>> _calls;
    private readonly Lazy<ILookup<string, INamedTypeSymbol>> _derivedTypes;
    private readonly Lazy<ITypeSymbol?[]> _notAwaitedTypes;

    internal SolutionFacts(IEnumerable<Compilation> projects, bool isComplete)
    {
        IsComplete = isComplete;

        _projects = [.. projects];
        _types = new(() =>
        [
            .. _projects.Select(project => project.Assembly)
                .Concat(_projects.SelectMany(LibrariesOf))
                .GroupBy(assembly => assembly.Name, StringComparer.Ordinal)
                .SelectMany(same => MediatRSymbols.TypesOf(same.First().GlobalNamespace))
                .Where(type => type.AllInterfaces.Any(MediatRSymbols.IsOfMediatR)),
        ]);
        _handlers = new(() => (
            from type in Types
            where !type.IsAbstract
            from contract in MediatRSymbols.ContractsOf(type)
            where !contract.IsBehavior()
            select (Message: contract.TypeArguments[0].ToDisplayString(), Handler: type))
            .ToLookup(each => each.Message, each => each.Handler, StringComparer.Ordinal));
        _calls = new(() => _projects.SelectMany(project => project.SyntaxTrees)
            .SelectMany(file => file.GetRoot().DescendantNodes().OfType<InvocationExpressionSyntax>())
            .ToLookup(call => call.NameOf()?.Identifier.Text, StringComparer.Ordinal));
        _derivedTypes = new(() => (
            from type in _projects.SelectMany(project => MediatRSymbols.TypesOf(project.Assembly.GlobalNamespace))
            from name in MediatRSymbols.BasesOf(type).Select(each => each.Name).Distinct(StringComparer.Ordinal)
            select (Base: name, Type: type))
            .ToLookup(each => each.Base, each => each.Type, StringComparer.Ordinal));
        _notAwaitedTypes = new(() => [.. FindRequestsNotAwaited()]);
    }

    /// <summary>Whether these are all projects of the solution.</summary>
    internal bool IsComplete { get; }

    /// <summary>The types that implement an interface of MediatR.</summary>
    internal INamedTypeSymbol[] Types => _types.Value;

    internal bool HasRequestWithoutResponse => Types.SelectMany(type => type.AllInterfaces)
        .Any(each => each.Is("IRequest") && each.TypeArguments.All(response => response.Is("Unit")));

    /// <summary>Lists the referenced assemblies that use MediatR.</summary>
    internal static IEnumerable<IAssemblySymbol> LibrariesOf(Compilation project) =>
        project.SourceModule.ReferencedAssemblySymbols.Where(MediatRSymbols.UsesMediatR);

    /// <summary>Whether a project is the assembly with this name, or references it.</summary>
    internal static bool SeesAssembly(Compilation project, string assembly) =>
        project.Assembly.Name == assembly || project.ReferencedAssemblyNames.Any(each => each.Name == assembly);

    /// <summary>Lists the classes that handle exactly this message type.</summary>
    internal IEnumerable<INamedTypeSymbol> HandlersOf(ITypeSymbol message) =>
        _handlers.Value[message.ToDisplayString()];

    /// <summary>Lists the methods that a call can run. The result is empty if they are not known.</summary>
    internal IMethodSymbol[] TargetsOf(IMethodSymbol method)
    {
        method = (method.ReducedFrom ?? method).OriginalDefinition;
        INamedTypeSymbol owner = method.ContainingType;
        if (method is { IsAbstract: false, IsVirtual: false, IsOverride: false })
            return [method];

        if (method.IsAbstract && !owner.Locations.Any(location => location.IsInSource))
            return [];

        // The symbols can come from different compilations, so their names are compared.
        IEnumerable<IMethodSymbol> others = owner.TypeKind == TypeKind.Interface
            ? from type in _derivedTypes.Value[owner.Name]
              from member in type.AllInterfaces.SelectMany(contract => contract.GetMembers(method.Name))
              where member.OriginalDefinition.GetDocumentationCommentId() == method.GetDocumentationCommentId()
              let found = type.FindImplementationForInterfaceMember(member) as IMethodSymbol
              where found is not null
              from target in found.ContainingType.TypeKind == TypeKind.Interface ? [found] : TargetsOf(found)
              select target
            : _derivedTypes.Value[owner.Name].SelectMany(type => type.GetMembers(method.Name))
                .OfType<IMethodSymbol>().Where(each => each.IsOverride);
        return [.. others.Append(method).Where(each => !each.IsAbstract)];
    }

    /// <summary>Whether every caller and behavior that can get this request awaits its task immediately.</summary>
    internal bool IsAlwaysAwaited(ITypeSymbol request) => !_notAwaitedTypes.Value.Any(sent =>
        sent is not INamedTypeSymbol named || request is not INamedTypeSymbol || sent.Name == request.Name
        || request.IsDerivedFrom(sent) || sent.IsDerivedFrom(request)
        || named.TypeArguments.Any(each => each is ITypeParameterSymbol));

    internal bool HasProject(string name) => _projects.Any(project => project.Assembly.Name == name);

    internal IOperation? FindOperation(SyntaxNode node) =>
        ProjectOf(node)?.GetSemanticModel(node.SyntaxTree).GetOperation(node);

    /// <summary>Lists the other calls of these methods that can run on the same service collection as a call.</summary>
    internal IEnumerable<IInvocationOperation> CallsBeside(SyntaxNode call, params string[] names) =>
        names.SelectMany(name => _calls.Value[name]).Where(other => CanShareServices(call, other))
            .Select(FindOperation).OfType<IInvocationOperation>();

    /// <summary>Whether a call is in a loop, or in a method that two calls can run on one service collection.</summary>
    internal bool CanRunTwice(SyntaxNode call) =>
        (OwnerOf(call) is null && call.Ancestors().Any(each => each is CommonForEachStatementSyntax))
        || (CallersOf(call) is { } callers && callers.Any(one => callers.Any(other => CanShareServices(one, other))));

    /// <summary>Returns false if a call is in a method that neither a project nor its related projects call.</summary>
    internal bool IsReachable(SyntaxNode call, Compilation project) => CallersOf(call)?.Select(ProjectOf).Any(caller =>
        SeesAssembly(project, caller!.Assembly.Name) || SeesAssembly(caller, project.Assembly.Name)) != false;

    private static bool IsAwaitedOrReturned(SyntaxNode? node) => node is InvocationExpressionSyntax call
        && (call.IsAwaited()
            || (call.Parent is ReturnStatementSyntax or ArrowExpressionClauseSyntax && !call.IsProtected()
                && !call.Ancestors().Any(each => each is LambdaExpressionSyntax or LocalFunctionStatementSyntax)));

    // Returns the method or the top-level statements around a call, if they create their own service collection.
    private static SyntaxNode? OwnerOf(SyntaxNode call) =>
        call.Ancestors().FirstOrDefault(each => each is BaseMethodDeclarationSyntax or CompilationUnitSyntax)
            is { } owner
        && owner.DescendantTokens().Any(token => token.Text
            is "ServiceCollection" or "CreateBuilder" or "CreateApplicationBuilder" or "CreateDefaultBuilder")
            ? owner
            : null;

    // A call in an expression tree does not run. A behavior that only returns the task leaves it to the caller.
    private IEnumerable<ITypeSymbol?> FindRequestsNotAwaited() => (
        from syntax in _calls.Value["Send"].Concat(_calls.Value["Handle"])
        where !syntax.IsAwaited()
        let call = FindOperation(syntax) as IInvocationOperation
        where call is not null
            && (call.TargetMethod.Is("Send") || MediatRSymbols.KindOf(call.TargetMethod) != HandlerKind.None)
            && (syntax.Parent is not LambdaExpressionSyntax lambda
                || call.SemanticModel!.GetTypeInfo(lambda).ConvertedType?.Name != "Expression")
        let request = call.Arguments.First(argument => argument.Parameter?.Ordinal == 0).Value
        select ((request as IConversionOperation)?.Operand ?? request).Type).Concat(
        from behavior in Types.SelectMany(type => MediatRSymbols.HandleMethodsOf(type, HandlerKind.Behavior))
        from method in TargetsOf(behavior)
        where method.DeclaringSyntaxReferences is not [var source]
            || FindOperation(source.GetSyntax()).Descendants().OfType<IParameterReferenceOperation>()
                .Any(use => use.Type.IsNext() && !IsAwaitedOrReturned(use.Syntax.Parent))
        select (ITypeSymbol?)method.Parameters[0].Type);

    // Returns null unless the call is in a registration method, such as AddOrdersModule.
    private InvocationExpressionSyntax[]? CallersOf(SyntaxNode call) =>
        OwnerOf(call) is null && call.FirstAncestorOrSelf<MethodDeclarationSyntax>() is { } method
        && method.Modifiers.Any(SyntaxKind.StaticKeyword)
            ?
            [
                .. _calls.Value[method.Identifier.Text].Where(caller =>
                    (FindOperation(caller) as IInvocationOperation)?.TargetMethod.Locations[0].SourceTree?.FilePath
                        == method.SyntaxTree.FilePath),
            ]
            : null;

    private bool CanShareServices(SyntaxNode call, SyntaxNode other) =>
        (other.Span != call.Span || other.SyntaxTree.FilePath != call.SyntaxTree.FilePath)
        && (OwnerOf(call) is not { } owner || OwnerOf(other) is not { } otherOwner || owner == otherOwner)
        && ProjectOf(call)?.Assembly.Name is { } one && ProjectOf(other)?.Assembly.Name is { } two
        && Array.Exists(_projects, host => SeesAssembly(host, one) && SeesAssembly(host, two));

    private Compilation? ProjectOf(SyntaxNode node) =>
        Array.Find(_projects, project => project.ContainsSyntaxTree(node.SyntaxTree));
}
