using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Catga.Architecture.Tests.Reading;

/// <summary>A file of the repository, or an example that a test defines.</summary>
/// <param name="Path">The path from the root of the repository, such as <c>src/Catga/Dispatch/Slot.cs</c>.</param>
/// <param name="Text">The whole text.</param>
internal sealed record SourceFile(string Path, string Text)
{
    private readonly Lazy<SyntaxTree> _tree = new(() => CSharpSyntaxTree.ParseText(
        Text, new CSharpParseOptions(LanguageVersion.Preview), Path));

    /// <summary>The syntax tree of the file.</summary>
    internal SyntaxTree Tree => _tree.Value;

    internal SyntaxNode Root => Tree.GetRoot();

    internal string[] Lines => Text.TrimEnd('\n').Split('\n');

    /// <summary>The file name up to the first dot.</summary>
    internal string Name => Path.Split('/')[^1].Split('.')[0];

    /// <summary>The project that contains the file, such as <c>Catga</c>.</summary>
    internal string Project => Parts[0];

    /// <summary>
    /// The folders between the project and the file; empty if the file is in the project's root folder.
    /// </summary>
    internal string[] Folders => Parts[1..^1];

    /// <summary>
    /// The top-level folder of the project that contains the file; empty if the file is in the root folder.
    /// </summary>
    internal string TopFolder => Folders.FirstOrDefault("");

    // The path below the folder that contains the projects, such as src or tests/Fixtures.
    private string[] Parts => Path.Split('/') switch
    {
        ["tests", "Fixtures", .. string[] rest] => rest,
        ["examples", "Signups", .. string[] rest] => rest,
        string[] parts => parts[1..],
    };

    internal bool IsIn(params string[] tops) => tops.Contains(Path.Split('/')[0], StringComparer.Ordinal);

    /// <summary>Creates a violation for a place in this file.</summary>
    internal RuleViolation Wrong(SyntaxNodeOrToken at, string wrong, string right) =>
        Wrong(at.GetLocation()!.GetLineSpan().StartLinePosition.Line + 1, wrong, right);

    internal RuleViolation Wrong(int line, string wrong, string right) => new($"{Path}:{line}", wrong, right);
}
