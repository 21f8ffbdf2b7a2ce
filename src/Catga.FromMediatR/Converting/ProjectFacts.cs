namespace Catga.FromMediatR.Converting;

/// <summary>What the files of a project need to know about the whole of it.</summary>
internal sealed class ProjectFacts
{
    private readonly HashSet<string> _typesOfCatga;
    private readonly HashSet<string> _namesOfCatga;
    private readonly Lazy<INamedTypeSymbol[]> _types;

    private ProjectFacts(Compilation compilation)
    {
        _types = new(() =>
        [
            .. compilation.SourceModule.ReferencedAssemblySymbols.Where(MediatRSymbols.UsesMediatR)
                .Prepend(compilation.Assembly).SelectMany(assembly => MediatRSymbols.TypesOf(assembly.GlobalNamespace)),
        ]);
        INamedTypeSymbol[] types =
        [
            .. compilation.GlobalNamespace.GetNamespaceMembers().Where(space => space.Name == "Catga")
                .SelectMany(space => space.GetTypeMembers())
                .Where(type => type.DeclaredAccessibility == Accessibility.Public),
        ];
        _typesOfCatga = [.. types.Select(type => type.MetadataName)];
        _namesOfCatga = [.. types.SelectMany(type => new[] { type.Name, type.Name.Replace("Attribute", "") })];
        Import = compilation.SyntaxTrees.SelectMany(tree => tree.GetCompilationUnitRoot().Usings).FirstOrDefault(
            each => each is { Alias: null, GlobalKeyword.RawKind: > 0 }
                && each.Name?.ToString() is "MediatR" or "global::MediatR");
        ImportsCatga = Import is not null && !compilation.SyntaxTrees.Any(
            tree => FindClashes(compilation.GetSemanticModel(tree)).Any());

        INamedTypeSymbol? next = compilation.GetTypeByMetadataName("MediatR.RequestHandlerDelegate`1");
        NextTakesToken = next?.DelegateInvokeMethod?.Parameters.Length == 1;
        VoidRequestsHaveUnit = compilation.GetTypeByMetadataName("MediatR.IRequest")!.Interfaces
            .Any(parent => parent.IsGenericType);
    }

    /// <summary>The types of the project, and of its references that use MediatR.</summary>
    internal INamedTypeSymbol[] Types => _types.Value;

    /// <summary>The global using directive for MediatR; null if there is none.</summary>
    internal UsingDirectiveSyntax? Import { get; }

    /// <summary>Whether that directive becomes one for Catga. It goes if this would make a name ambiguous.</summary>
    internal bool ImportsCatga { get; }

    /// <summary>Whether the delegate of a behavior has a parameter, as from version 12.5.</summary>
    internal bool NextTakesToken { get; }

    /// <summary>Whether a request without a response is an <c>IRequest&lt;Unit&gt;</c>, as before version 12.</summary>
    internal bool VoidRequestsHaveUnit { get; }

    /// <summary>Returns null unless the project references both libraries.</summary>
    internal static ProjectFacts? From(Compilation compilation) =>
        compilation.GetTypeByMetadataName("MediatR.IRequest") is null
        || compilation.GetTypeByMetadataName("Catga.IRequest") is null
            ? null
            : new(compilation);

    internal static bool IsOfBuild(SyntaxTree file) => file.FilePath.EndsWith(".g.cs", StringComparison.Ordinal);

    /// <summary>Finds the names that Catga has too, such as an application's own <c>ICommand</c>.</summary>
    internal IEnumerable<(SimpleNameSyntax Name, INamedTypeSymbol Type)> FindClashes(SemanticModel model) =>
        from name in model.SyntaxTree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>()
        where _namesOfCatga.Contains(name.Identifier.ValueText) && !name.IsQualified()
        let symbol = model.GetSymbolInfo(name).Symbol
        let type = symbol as INamedTypeSymbol ?? (name.Parent is AttributeSyntax ? symbol?.ContainingType : null)
        where type is { ContainingType: null, ContainingNamespace: { IsGlobalNamespace: false, Name: not "Catga" } }
            && !type.IsOfMediatR() && _typesOfCatga.Contains(type.MetadataName)
        let here = model.GetEnclosingSymbol(name.SpanStart)
        let space = $"{(here as INamespaceSymbol ?? here?.ContainingNamespace)?.ToDisplayString()}."
        where !space.StartsWith($"{type.ContainingNamespace.ToDisplayString()}.", StringComparison.Ordinal)
        select (name, type);
}
