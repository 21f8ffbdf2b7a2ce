namespace Catga.FromMediatR.Conversion;

/// <summary>Converts the parameter <c>next</c> of a behavior, and its uses.</summary>
internal sealed class NextDelegateConverter(
    FileConversion file, MethodDeclarationSyntax declaration, IMethodSymbol method)
{
    private readonly IParameterSymbol _next = method.Parameters.First(each => each.Type.IsNext());
    private readonly IParameterSymbol _token = method.Parameters.Skip(1).First(each => !each.Type.IsNext());
    private readonly HashSet<SyntaxNode> _passedOnNodes = [];

    private string Request => Declared(method.Parameters[0]).Identifier.Text;

    private string Token => Declared(_token).Identifier.Text;

    /// <summary>Whether an expression calls the rest of the chain, whose result the behavior then returns.</summary>
    internal bool PassesOn(ExpressionSyntax expression) => IsCall(expression) && _passedOnNodes.Add(expression);

    internal bool IsCall(ExpressionSyntax expression) =>
        expression is InvocationExpressionSyntax { Expression: IdentifierNameSyntax name } && IsNext(name);

    internal void Convert(HandlerKind kind)
    {
        bool isStream = kind == HandlerKind.StreamBehavior;
        ParameterSyntax next = Declared(_next);
        ParameterSyntax token = Declared(_token);
        file.ConvertedNodes.Add(next);
        DocumentTypeParameter();

        // Before version 11, the token came first.
        bool isSwapped = _token.Ordinal < _next.Ordinal;
        file.Edits.Replace((isSwapped ? token : next).Span, $"TNext {next.Identifier}");
        if (isSwapped)
            file.Edits.Replace(next.Span, token.ToString());
        if (!method.IsOverride && declaration.ExplicitInterfaceSpecifier is null)
        {
            string types = $"{Declared(method.Parameters[0]).Type}, "
                + file.Display(MediatRSymbols.ResponseOf(method)!, declaration);
            string constraint = $"where TNext : struct, {(isStream ? "IStreamNext" : "INext")}<{types}>";
            file.Edits.InsertAfter(
                declaration.ParameterList.Span.End, file.Break(declaration.SpanStart, 1) + constraint);
        }

        foreach (IdentifierNameSyntax use in declaration.DescendantNodes().OfType<IdentifierNameSyntax>().Where(IsNext))
            ConvertUse(use, isStream ? "Invoke" : "InvokeAsync", isStream ? "" : ".GetValueOrThrowAsync()");
    }

    // StyleCop and the compiler (CS1712) expect a documented method to document its type parameters.
    private void DocumentTypeParameter()
    {
        XmlElementSyntax[] elements =
        [
            .. declaration.GetLeadingTrivia().Select(trivia => trivia.GetStructure())
                .OfType<DocumentationCommentTriviaSyntax>().SelectMany(each => each.Content).OfType<XmlElementSyntax>(),
        ];
        if (Array.Find(elements, each => each.StartTag.Name.ToString() == "summary") is { } summary)
        {
            file.Edits.InsertAfter(summary.Span.End, file.Break(declaration.SpanStart)
                + "/// <typeparam name=\"TNext\">The type of the next step in the pipeline.</typeparam>");
        }
    }

    // MediatR ignores these variables, but the converted call passes them on.
    private void CheckArguments(IdentifierNameSyntax use, InvocationExpressionSyntax? call)
    {
        MethodBody body = new(file, declaration);
        if (new[] { method.Parameters[0], _token }.Any(parameter => body.Assigns(parameter)
            || !file.Model.LookupSymbols(use.SpanStart, name: parameter.Name)
                .Contains(parameter, SymbolEqualityComparer.Default)))
        {
            file.Flag(use, $"This method reassigns or hides {Request} or {Token}. MediatR passed the original "
                + "values to the handler. Pass those to next.");
        }
        else if (call?.ArgumentList.Arguments is [var token]
            && !SymbolEqualityComparer.Default.Equals(file.SymbolOf(token.Expression), _token))
        {
            file.Flag(use, "Catga passes this token on to the handler. MediatR used the caller's token instead if "
                + "this one was None, or if a later behavior called next() without it. Check which one you need.");
        }
    }

    private void ConvertUse(IdentifierNameSyntax use, string invoke, string unwrap)
    {
        InvocationExpressionSyntax? call = use.NextCall() is { } named && named.NameOf()!.Identifier.Text == "Invoke"
            ? named
            : use.Parent as InvocationExpressionSyntax;
        CheckArguments(use, call);
        if (call is null)
        {
            (string parameter, string token) = file.Project.NextTakesToken && unwrap.Length > 0
                ? ("innerToken", $"innerToken.CanBeCanceled ? innerToken : {Token}")
                : ("()", Token);
            file.Edits.Wrap(use, $"{parameter} => ", $".{invoke}({Request}, {token}){unwrap}");
            return;
        }

        file.ConvertedNodes.Add(call.Expression);
        ArgumentListSyntax arguments = call.ArgumentList;
        file.Edits.Replace(
            use.Span.End,
            arguments.OpenParenToken.Span.End,
            $".{invoke}({Request}, {(arguments.Arguments.Count == 0 ? Token : "")}");
        if (arguments.Arguments is [{ NameColon: { } label } argument])
            file.Edits.Replace(label.SpanStart, argument.Expression.SpanStart, "");
        file.Edits.InsertAfter(call.Span.End, _passedOnNodes.Contains(call) ? "" : unwrap);
    }

    private bool IsNext(IdentifierNameSyntax name) =>
        name.Identifier.ValueText == _next.Name && SymbolEqualityComparer.Default.Equals(file.SymbolOf(name), _next);

    private ParameterSyntax Declared(IParameterSymbol parameter) =>
        declaration.ParameterList.Parameters[parameter.Ordinal];
}
