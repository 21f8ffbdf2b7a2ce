namespace Catga.FromMediatR.Conversion;

/// <summary>Project-wide information that the conversion of each file needs.</summary>
internal sealed class ProjectFacts
{
    private readonly HashSet<string> _typesOfCatga;
    private readonly HashSet<string> _namesOfCatga;

    private ProjectFacts(Compilation compilation, SolutionFacts solution, IEnumerable<SyntaxTree> files)
    {
        Solution = solution;
        LifetimeFile = TransientLifetimeWriter.ChooseFile(compilation, files);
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
    }

    internal SolutionFacts Solution { get; }

    /// <summary>The file that gets the lifetime attribute; null if the project needs none.</summary>
    internal SyntaxTree? LifetimeFile { get; }

    /// <summary>The global using directive for MediatR; null if there is none.</summary>
    internal UsingDirectiveSyntax? Import { get; }

    /// <summary>Whether that directive becomes one for Catga. If that would be ambiguous, it is removed.</summary>
    internal bool ImportsCatga { get; }

    /// <summary>Whether the delegate of a behavior has a parameter, as from version 12.5.</summary>
    internal bool NextTakesToken { get; }

    /// <summary>Returns null unless the project references both libraries. The files are those to convert.</summary>
    internal static ProjectFacts? From(
        Compilation compilation, SolutionFacts solution, IEnumerable<SyntaxTree> files) =>
        compilation.GetTypeByMetadataName("MediatR.IRequest") is null
        || compilation.GetTypeByMetadataName("Catga.IRequest") is null
            ? null
            : new(compilation, solution, files);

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
