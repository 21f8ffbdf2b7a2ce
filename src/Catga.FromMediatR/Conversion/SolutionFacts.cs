namespace Catga.FromMediatR.Conversion;

/// <summary>The types and registrations of all projects. The analyzer, unlike the fix, has only one project.</summary>
internal sealed class SolutionFacts
{
    private readonly Compilation[] _projects;
    private readonly Lazy<INamedTypeSymbol[]> _types;
    private readonly Lazy<ILookup<string, INamedTypeSymbol>> _handlers;
    private readonly Lazy<ILookup<string?, InvocationExpressionSyntax>> _calls;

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
    }

    /// <summary>Whether these are all projects of the solution.</summary>
    internal bool IsComplete { get; }

    /// <summary>The types that implement an interface of MediatR.</summary>
    internal INamedTypeSymbol[] Types => _types.Value;

    /// <summary>Lists the referenced assemblies that use MediatR.</summary>
    internal static IEnumerable<IAssemblySymbol> LibrariesOf(Compilation project) =>
        project.SourceModule.ReferencedAssemblySymbols.Where(MediatRSymbols.UsesMediatR);

    /// <summary>Whether a project is the assembly with this name, or references it.</summary>
    internal static bool Sees(Compilation project, string assembly) =>
        project.Assembly.Name == assembly || project.ReferencedAssemblyNames.Any(each => each.Name == assembly);

    /// <summary>Lists the classes that handle exactly this message type.</summary>
    internal IEnumerable<INamedTypeSymbol> HandlersOf(ITypeSymbol message) =>
        _handlers.Value[message.ToDisplayString()];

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
        Sees(project, caller!.Assembly.Name) || Sees(caller, project.Assembly.Name)) != false;

    // Returns the method or the top-level statements around a call, if they create their own service collection.
    private static SyntaxNode? OwnerOf(SyntaxNode call) =>
        call.Ancestors().FirstOrDefault(each => each is BaseMethodDeclarationSyntax or CompilationUnitSyntax)
            is { } owner
        && owner.DescendantTokens().Any(token => token.Text
            is "ServiceCollection" or "CreateBuilder" or "CreateApplicationBuilder" or "CreateDefaultBuilder")
            ? owner
            : null;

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
        && Array.Exists(_projects, host => Sees(host, one) && Sees(host, two));

    private Compilation? ProjectOf(SyntaxNode node) =>
        Array.Find(_projects, project => project.ContainsSyntaxTree(node.SyntaxTree));
}
