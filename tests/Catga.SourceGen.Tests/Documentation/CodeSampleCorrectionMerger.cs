using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.SourceGen.Tests.Documentation;

/// <summary>The page of a diagnostic shows an example, and then only the types and statements that change.</summary>
internal static class CodeSampleCorrectionMerger
{
    /// <summary>Replaces the types of the example that the correction also declares, and adds everything else.</summary>
    internal static string Of(string example, string correction)
    {
        CompilationUnitSyntax before = SyntaxFactory.ParseCompilationUnit(example);
        CompilationUnitSyntax changed = SyntaxFactory.ParseCompilationUnit(correction);
        string?[] names = [.. changed.Members.Select(NameOf)];

        // In one file, statements come before types.
        return before.WithMembers(SyntaxFactory.List(before.Members
            .Where(member => NameOf(member) is not { } name || !names.Contains(name))
            .Concat(changed.Members)
            .OrderBy(member => member is not GlobalStatementSyntax))).ToFullString();
    }

    private static string? NameOf(MemberDeclarationSyntax member) =>
        (member as BaseTypeDeclarationSyntax)?.Identifier.ValueText;
}
