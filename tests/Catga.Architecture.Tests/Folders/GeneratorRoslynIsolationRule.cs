using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Folders;

/// <summary>
/// Checks that only some folders of the generator use compiler symbols. The others use plain data that is compared by
/// value.
/// </summary>
internal static class GeneratorRoslynIsolationRule
{
    private static readonly string[] FoldersOfSymbols = ["Reading", "Interception", "Diagnostics"];

    private static readonly string[] CompilerTypes =
    [
        "AttributeData", "Compilation", "CSharpCompilation", "Location", "SemanticModel", "SyntaxNode", "SyntaxReference",
        "SyntaxToken", "SyntaxTree",
    ];

    /// <summary>Only the folders Reading, Interception and Diagnostics can use types of the compiler.</summary>
    internal static IEnumerable<RuleViolation> CheckSymbols(IEnumerable<SourceFile> files) =>
        from file in files
        where !FoldersOfSymbols.Contains(file.TopFolder, StringComparer.Ordinal)
        from type in TypesNamed(file)
        where IsCompilerType(type.Identifier.ValueText)
        select file.Wrong(
            type, $"{type} keeps a whole compilation alive, and is new after every edit",
            "Read the necessary values in Reading, and pass on a record of strings and numbers");

    /// <summary>The generator does not know the cluster. The cluster adds its behaviors with attributes.</summary>
    internal static IEnumerable<RuleViolation> CheckLeader(IEnumerable<SourceFile> files) =>
        from file in files
        from line in file.Lines.Select((text, index) => (Text: text, Number: index + 1))
        where line.Text.Contains("leader", StringComparison.OrdinalIgnoreCase)
        select file.Wrong(line.Number, "the generator mentions leaders", "Use an attribute with a behavior instead");

    private static IEnumerable<SimpleNameSyntax> TypesNamed(SourceFile file) =>
        file.Root.DescendantNodes().OfType<SimpleNameSyntax>().Where(SyntaxFacts.IsInTypeOnlyContext);

    private static bool IsCompilerType(string name) =>
        CompilerTypes.Contains(name, StringComparer.Ordinal)
        || (name.StartsWith('I') && name.EndsWith("Symbol", StringComparison.Ordinal))
        || (name.EndsWith("Syntax", StringComparison.Ordinal) && name.Length > "Syntax".Length);
}
