namespace Catga.FromMediatR.Converting;

/// <summary>Converts the parameter <c>next</c> of a behavior, and its uses.</summary>
internal sealed class NextCalls(FileMove move, MethodDeclarationSyntax declaration, IMethodSymbol method)
{
    private readonly IParameterSymbol _next = method.Parameters.First(each => each.Type.IsNext());
    private readonly IParameterSymbol _token = method.Parameters.Skip(1).First(each => !each.Type.IsNext());
    private readonly HashSet<SyntaxNode> _passedOn = [];

    private string Request => Declared(method.Parameters[0]).Identifier.Text;

    private string Token => Declared(_token).Identifier.Text;

    /// <summary>Whether an expression calls the rest of the chain, whose result the behavior then returns.</summary>
    internal bool PassesOn(ExpressionSyntax expression) => IsCall(expression) && _passedOn.Add(expression);

    internal bool IsCall(ExpressionSyntax expression) =>
        expression is InvocationExpressionSyntax { Expression: IdentifierNameSyntax name } && IsNext(name);

    internal void Convert(HandlerKind kind)
    {
        bool isStream = kind == HandlerKind.StreamBehavior;
        (ParameterSyntax next, ParameterSyntax token) = (Declared(_next), Declared(_token));
        move.Done.Add(next);

        // Before version 11, the token came first.
        bool isSwapped = _token.Ordinal < _next.Ordinal;
        move.Edits.Replace((isSwapped ? token : next).Span, $"TNext {next.Identifier}");
        if (isSwapped)
            move.Edits.Replace(next.Span, token.ToString());
        if (!method.IsOverride && declaration.ExplicitInterfaceSpecifier is null)
        {
            string types = $"{Declared(method.Parameters[0]).Type}, "
                + move.Display(MediatRSymbols.ResponseOf(method)!, declaration);
            string constraint = $"where TNext : struct, {(isStream ? "IStreamNext" : "INext")}<{types}>";
            move.Edits.After(declaration.ParameterList.Span.End, move.Break(declaration.SpanStart, 1) + constraint);
        }

        foreach (IdentifierNameSyntax use in declaration.DescendantNodes().OfType<IdentifierNameSyntax>().Where(IsNext))
            ConvertUse(use, isStream ? "Invoke" : "InvokeAsync", isStream ? "" : ".GetValueOrThrowAsync()");
    }

    /// <summary>Keeps a behavior from requests without a response, if MediatR has done so.</summary>
    internal void SkipVoidRequests(bool isAsync)
    {
        if (move.Project.VoidRequestsHaveUnit || method.Parameters[0].Type is not ITypeParameterSymbol request
            || request.ConstraintTypes is not [INamedTypeSymbol { IsGenericType: true } only] || !only.Is("IRequest"))
        {
            return;
        }

        if (declaration.Body is not { Statements: [var first, ..] } body)
        {
            move.Leave(declaration, "In Catga, this behavior also runs for requests without a response.");
            return;
        }

        string line = move.Break(first.SpanStart);
        move.Edits.After(
            body.OpenBraceToken.Span.End,
            $"{line}// MediatR did not call this behavior for requests without a response.{line}if ({Request} is "
            + $"IRequest){move.Break(first.SpanStart, 1)}return {(isAsync ? "await " : "")}{_next.Name}.InvokeAsync("
            + $"{Request}, {Token});{move.NewLine}");
    }

    private void ConvertUse(IdentifierNameSyntax use, string invoke, string unwrap)
    {
        InvocationExpressionSyntax? call = use.NextCall() is { } named && named.NameOf()!.Identifier.Text == "Invoke"
            ? named
            : use.Parent as InvocationExpressionSyntax;
        if (call is null)
        {
            (string parameter, string token) = move.Project.NextTakesToken && unwrap.Length > 0
                ? ("innerToken", "innerToken")
                : ("()", Token);
            move.Edits.Wrap(use, $"{parameter} => ", $".{invoke}({Request}, {token}){unwrap}");
            return;
        }

        move.Done.Add(call.Expression);
        ArgumentListSyntax arguments = call.ArgumentList;
        move.Edits.Replace(
            use.Span.End,
            arguments.OpenParenToken.Span.End,
            $".{invoke}({Request}, {(arguments.Arguments.Count == 0 ? Token : "")}");
        if (arguments.Arguments is [{ NameColon: { } label } argument])
            move.Edits.Replace(label.SpanStart, argument.Expression.SpanStart, "");
        move.Edits.After(call.Span.End, _passedOn.Contains(call) ? "" : unwrap);
    }

    private bool IsNext(IdentifierNameSyntax name) =>
        name.Identifier.ValueText == _next.Name && SymbolEqualityComparer.Default.Equals(move.SymbolOf(name), _next);

    private ParameterSyntax Declared(IParameterSymbol parameter) =>
        declaration.ParameterList.Parameters[parameter.Ordinal];
}
