namespace Catga.FromMediatR.Conversion;

/// <summary>The conversion of one file: its edits, and the locations that need manual changes.</summary>
internal sealed class FileConversion(SemanticModel model, ProjectFacts project)
{
    internal const string Guide = Repository.Url + "docs/guides/migration-from-mediatr.md";
    internal const string Section = "#what-is-left-for-you";

    internal SemanticModel Model => model;

    internal ProjectFacts Project => project;

    internal SourceText Text { get; } = model.SyntaxTree.GetText();

    internal TextEdits Edits { get; } = new();

    internal List<(SyntaxNode Place, string Advice)> ManualSteps { get; } = [];

    /// <summary>The namespaces that the new code needs.</summary>
    internal SortedSet<string> Imports { get; } = new(StringComparer.Ordinal);

    /// <summary>The nodes that were already converted as part of an enclosing node.</summary>
    internal HashSet<SyntaxNode> ConvertedNodes { get; } = [];

    /// <summary>The names of called methods that are already converted. Their type arguments are not.</summary>
    internal HashSet<SyntaxNode> RenamedCalls { get; } = [];

    /// <summary>The classes given an <see cref="AsyncBoundaryBehaviorWriter"/>. Null stands for the file.</summary>
    internal HashSet<SyntaxNode?> BoundaryOwners { get; } = [];

    /// <summary>The calls that <see cref="MockDefaultWriter"/> adds, each with the node that gets it.</summary>
    internal List<(SyntaxNode Place, string Call)> MockDefaults { get; } = [];

    internal bool IsRazor { get; } = RazorFileConverter.SourceOf(model.SyntaxTree) is not null;

    internal string NewLine => Text.Lines is [var first, _, ..]
        ? Text.ToString(TextSpan.FromBounds(first.End, first.EndIncludingLineBreak))
        : "\n";

    internal static string Warning(string advice) => $"#warning CATGA202: {advice} See {Guide}{Section}";

    internal ISymbol? SymbolOf(SyntaxNode node) => model.GetSymbolInfo(node).Symbol;

    /// <summary>Returns a line break with the indentation of the line of a position, and some more levels.</summary>
    internal string Break(int position, int levels = 0)
    {
        string indent = new([.. Text.Lines.GetLineFromPosition(position).ToString().TakeWhile(char.IsWhiteSpace)]);
        bool hasTabs = Text.Lines.Any(line => line.Span.Length > 0 && Text[line.Start] == '\t');
        return NewLine + indent + (hasTabs ? new string('\t', levels) : new string(' ', levels * 4));
    }

    /// <summary>Returns the end of a token, or of its line if only comments follow.</summary>
    internal int EndOfLine(SyntaxToken token) => token.TrailingTrivia.Any(SyntaxKind.EndOfLineTrivia)
        ? Text.Lines.GetLineFromPosition(token.Span.End).End
        : token.Span.End;

    /// <summary>Returns lines one level deeper than the line of a position. Each leading tab adds a level.</summary>
    internal string Indent(int position, IEnumerable<string> lines) => string.Concat(lines.Select(line =>
        line.Trim().Length == 0
            ? NewLine
            : Break(position, 1 + line.Count(letter => letter == '\t')) + line.TrimStart('\t')));

    /// <summary>Returns code that uses Catga, and imports the Catga namespace into the file.</summary>
    internal string UsingCatga(string code)
    {
        Imports.Add("Catga");
        return code;
    }

    /// <summary>Returns the name of a type, and imports its namespace if it is not in scope there.</summary>
    internal string ImportType(string space, string type, SyntaxNode place)
    {
        if (!model.LookupNamespacesAndTypes(place.SpanStart, name: type)
            .Any(symbol => symbol.ContainingNamespace.ToDisplayString() == space))
        {
            Imports.Add(space);
        }

        return type;
    }

    internal string Unit(SyntaxNode place) =>
        model.LookupNamespacesAndTypes(place.SpanStart, name: "Unit").All(MediatRSymbols.IsOfMediatR)
            ? UsingCatga("Unit")
            : "Catga.Unit";

    internal string Display(ITypeSymbol type, SyntaxNode place) =>
        type.Is("Unit") ? Unit(place) : type.ToMinimalDisplayString(model, place.SpanStart);

    internal string Lifetime(string name, SyntaxNode place) =>
        $"{ImportType("Microsoft.Extensions.DependencyInjection", "ServiceLifetime", place)}.{name}";

    /// <summary>Flags a location. The warning above it stays until the user removes it.</summary>
    internal void Flag(SyntaxNode place, string advice)
    {
        TextLine line = Text.Lines.GetLineFromPosition(place.SpanStart);
        if (ManualSteps.Exists(other => other.Advice == advice && line.Span.Contains(other.Place.SpanStart)))
            return;

        ManualSteps.Add((place, advice));
        string warning = Warning(advice);
        IEnumerable<string> above = Text.Lines.Take(line.LineNumber).Reverse().Select(each => each.ToString())
            .TakeWhile(each => each.StartsWith("#warning", StringComparison.Ordinal));
        if (!IsRazor && !above.Contains(warning, StringComparer.Ordinal))
            Edits.InsertAfter(line.Start, warning + NewLine);
    }
}
