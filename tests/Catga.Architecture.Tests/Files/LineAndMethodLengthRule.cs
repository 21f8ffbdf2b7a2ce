using Catga.Architecture.Tests.Reading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Catga.Architecture.Tests.Files;

/// <summary>Checks that a line has at most 120 columns, and a method at most 60 lines.</summary>
internal static class LineAndMethodLengthRule
{
    private const int MostColumns = 120;
    private const int MostLinesOfAMethod = 60;

    internal static IEnumerable<RuleViolation> CheckLines(IEnumerable<SourceFile> files) =>
        from file in files
        from line in file.Lines.Select((text, index) => (Columns: text.TrimEnd('\r').Length, Number: index + 1))
        where line.Columns > MostColumns
        select file.Wrong(line.Number, $"{line.Columns} columns", $"A line can have at most {MostColumns} columns");

    internal static IEnumerable<RuleViolation> CheckMethods(IEnumerable<SourceFile> files) =>
        from file in files
        from method in file.Root.DescendantNodes().OfType<BaseMethodDeclarationSyntax>()
        let lines = LinesOf(method)
        where lines > MostLinesOfAMethod
        select file.Wrong(
            method.ParameterList, $"a method of {lines} lines", $"A method can have at most {MostLinesOfAMethod} lines");

    private static int LinesOf(SyntaxNode node)
    {
        FileLinePositionSpan span = node.GetLocation().GetLineSpan();
        return span.EndLinePosition.Line - span.StartLinePosition.Line + 1;
    }
}
