namespace Catga.FromMediatR.Converting;

/// <summary>The types and registrations of all projects. The analyzer, unlike the fix, has only one project.</summary>
internal sealed class SolutionFacts
{
    private readonly Compilation[] _projects;
    private readonly Lazy<INamedTypeSymbol[]> _types;
    private readonly Lazy<ILookup<string, INamedTypeSymbol>> _handlers;
    private readonly Lazy<IInvocationOperation[]> _registrations;

    internal SolutionFacts(IEnumerable<Compilation> projects, bool isComplete)
    {
        IsComplete = isComplete;

        // A project has one compilation for each of its target frameworks.
        _projects = [.. projects.GroupBy(each => each.Assembly.Name, StringComparer.Ordinal).Select(Enumerable.First)];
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
        _registrations = new(() =>
        [
            .. from project in _projects
               from file in project.SyntaxTrees
               let model = project.GetSemanticModel(file)
               from call in file.GetRoot().DescendantNodes().OfType<InvocationExpressionSyntax>()
               where call.NameOf()?.Identifier.Text is "AddMediatR" or "AddBehavior" or "AddOpenBehavior"
                   or "AddStreamBehavior" or "AddOpenStreamBehavior" or "AddTransient" or "AddScoped" or "AddSingleton"
               let operation = model.GetOperation(call) as IInvocationOperation
               where operation is not null
               select operation,
        ]);
    }

    /// <summary>Whether these are all projects of the solution.</summary>
    internal bool IsComplete { get; }

    /// <summary>The types that implement an interface of MediatR.</summary>
    internal INamedTypeSymbol[] Types => _types.Value;

    /// <summary>The calls that can register handlers or behaviors.</summary>
    internal IInvocationOperation[] Registrations => _registrations.Value;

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

    internal SemanticModel? FindModel(SyntaxTree file) =>
        _projects.FirstOrDefault(project => project.ContainsSyntaxTree(file))?.GetSemanticModel(file);

    /// <summary>Lists the other registrations that can run on the same service collection as a call.</summary>
    internal IEnumerable<IInvocationOperation> RegistrationsBeside(SyntaxNode call, Compilation project) =>
        from other in Registrations
        let otherProject = other.SemanticModel!.Compilation
        where other.Syntax.Span != call.Span || other.Syntax.SyntaxTree.FilePath != call.SyntaxTree.FilePath
        where Array.Exists(
            _projects, host => Sees(host, project.Assembly.Name) && Sees(host, otherProject.Assembly.Name))
        where OwnerOf(call) is not { } owner || OwnerOf(other.Syntax) is not { } otherOwner || owner == otherOwner
        select other;

    // A method that creates a collection, as tests do, does not share it with another such method.
    private static SyntaxNode? OwnerOf(SyntaxNode call) =>
        call.FirstAncestorOrSelf<BaseMethodDeclarationSyntax>() is { } method
        && method.DescendantTokens().Any(token => token.Text == "ServiceCollection")
            ? method
            : null;
}
