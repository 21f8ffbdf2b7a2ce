namespace Catga.FromMediatR.Conversion;

/// <summary>Finds what a method returns, and adds code to the end of its body.</summary>
internal sealed class MethodBody(FileConversion file, MethodDeclarationSyntax declaration)
{
    internal ReturnStatementSyntax[] Statements { get; } = [.. ReturnsOf(declaration.Body)];

    internal ExpressionSyntax[] ReturnedValues =>
    [
        .. Statements.Select(statement => statement.Expression).Append(declaration.ExpressionBody?.Expression)
            .OfType<ExpressionSyntax>(),
    ];

    /// <summary>The returned expressions, with each conditional expression split into its branches.</summary>
    internal ExpressionSyntax[] Choices => [.. ReturnedValues.SelectMany(ChoicesOf)];

    internal static IEnumerable<ReturnStatementSyntax> ReturnsOf(BlockSyntax? body) =>
        body?.DescendantNodes(node => node is not (AnonymousFunctionExpressionSyntax or LocalFunctionStatementSyntax))
            .OfType<ReturnStatementSyntax>() ?? [];

    internal bool Assigns(IParameterSymbol parameter) =>
        file.Model.AnalyzeDataFlow(declaration.Body ?? (SyntaxNode)declaration.ExpressionBody!.Expression)?
            .WrittenInside.Contains(parameter, SymbolEqualityComparer.Default) == true;

    /// <summary>Returns a name for a local function that hides nothing that the method uses.</summary>
    internal string FindFreeName(string name) =>
        declaration.DescendantTokens().Any(token => token.ValueText == name) ? FindFreeName($"Local{name}") : name;

    /// <summary>Adds lines, in which a tab is one level of indentation. An expression body becomes a block.</summary>
    /// <param name="isReturned">Whether that block returns the expression.</param>
    /// <param name="lines">The new lines.</param>
    internal void Append(bool isReturned, params string[] lines)
    {
        string code = file.Indent(declaration.SpanStart, lines);
        if (declaration.ExpressionBody is not { } arrow)
        {
            SyntaxToken last = declaration.Body!.CloseBraceToken.GetPreviousToken();
            bool needsGap = last.IsKind(SyntaxKind.CloseBraceToken) && lines[0].Length > 0;
            file.Edits.InsertBefore(file.EndOfLine(last), (needsGap ? file.NewLine : "") + code);
            return;
        }

        string outer = file.Break(declaration.SpanStart);
        string inner = file.Break(declaration.SpanStart, 1);
        var gap = TextSpan.FromBounds(declaration.ParameterList.Span.End, arrow.Expression.SpanStart);
        bool hasComment = file.Text.ToString(gap).Trim() != "=>";
        file.Edits.Replace(hasComment ? arrow.ArrowToken.Span : gap, hasComment ? "{" : $"{outer}{{{inner}");
        file.Edits.InsertBefore(arrow.Expression.SpanStart, isReturned ? "return " : "");
        file.Edits.InsertAfter(declaration.Span.End, $"{code}{outer}}}");
    }

    private static IEnumerable<ExpressionSyntax> ChoicesOf(ExpressionSyntax value) =>
        value is ConditionalExpressionSyntax choice
            ? ChoicesOf(choice.WhenTrue).Concat(ChoicesOf(choice.WhenFalse))
            : [value];
}
