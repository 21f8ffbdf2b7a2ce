using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Catga.Architecture.Tests.Files;

/// <summary>Checks that there are no regions. Use a separate file instead.</summary>
internal static class RegionDirectiveRule
{
    internal static IEnumerable<RuleViolation> Check(IEnumerable<SourceFile> files) =>
        from file in files
        where file.Text.Contains("region", StringComparison.Ordinal)
        from trivia in file.Root.DescendantTrivia()
        where trivia.IsKind(SyntaxKind.RegionDirectiveTrivia)
        select file.Wrong(trivia.Token, "a region", "Move its code to a separate file");
}
