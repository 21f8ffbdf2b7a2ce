using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Folders;

/// <summary>
/// Finds out which folders of a project use which others, by compiling the code. Documentation comments are ignored.
/// </summary>
internal static class FolderDependencyGraph
{
    private const string Usings =
        """
        global using System; global using System.Collections.Generic; global using System.IO; global using System.Linq;
        global using System.Threading; global using System.Threading.Tasks;
        """;

    // Reading these assemblies is expensive, so all compilations share them.
    private static readonly IReadOnlyList<MetadataReference> Framework =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
            .Split(Path.PathSeparator)
            .Where(path => !Path.GetFileName(path).StartsWith("Catga.", StringComparison.Ordinal))
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];

    internal static IReadOnlyList<FolderDependency> Draw(IReadOnlyCollection<SourceFile> project)
    {
        CSharpCompilation compilation = CSharpCompilation.Create(
            "Folders",
            [.. project.Select(file => file.Tree), CSharpSyntaxTree.ParseText(Usings, (CSharpParseOptions)project.First().Tree.Options)],
            Framework);
        Dictionary<string, string> folders = project.ToDictionary(file => file.Path, FolderOf);
        return
        [
            .. project.SelectMany(file => Arrows(file, compilation.GetSemanticModel(file.Tree), folders))
                .DistinctBy(arrow => (arrow.From, arrow.To, arrow.Place.Split(':')[0])),
        ];
    }

    private static IEnumerable<FolderDependency> Arrows(
        SourceFile file, SemanticModel semantics, Dictionary<string, string> folders) =>
        from name in file.Root.DescendantNodes().OfType<SimpleNameSyntax>()
        let type = TypeOf(semantics.GetSymbolInfo(name).Symbol)
        where type is not null
        from declaration in type.DeclaringSyntaxReferences
        let folder = folders.GetValueOrDefault(declaration.SyntaxTree.FilePath)
        where folder is not null && folder != FolderOf(file)
        select new FolderDependency(
            FolderOf(file), folder, $"{file.Path}:{name.GetLocation().GetLineSpan().StartLinePosition.Line + 1}", type.Name);

    // The root namespace and the released namespace Catga.Cluster contain the types for users.
    private static string FolderOf(SourceFile file) =>
        file is { Project: "Catga" or "Catga.Runtime", Folders: ["Cluster"] }
        || (file.TopFolder != "DependencyInjection" && file.Text.Contains($"namespace {file.Project};", StringComparison.Ordinal))
            ? ""
            : file.TopFolder;

    private static INamedTypeSymbol? TypeOf(ISymbol? symbol) => symbol switch
    {
        INamedTypeSymbol type => type,
        INamespaceSymbol or null => null,
        _ => symbol.ContainingType,
    };
}
