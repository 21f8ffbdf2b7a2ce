namespace Catga.FromMediatR.Converting;

/// <summary>Converts what one handler returns. A method that returns the task of another one becomes async.</summary>
internal sealed class Returns(
    FileMove move, MethodDeclarationSyntax declaration, IMethodSymbol method, HandlerKind kind, NextCalls? next)
{
    private readonly ITypeSymbol? _response = MediatRSymbols.ResponseOf(method);

    private readonly ReturnStatementSyntax[] _statements =
    [
        .. declaration.Body?
            .DescendantNodes(node => node is not (AnonymousFunctionExpressionSyntax or LocalFunctionStatementSyntax))
            .OfType<ReturnStatementSyntax>() ?? [],
    ];

    private string Nothing => $"{move.Unit(declaration)}.Value";

    private ExpressionSyntax[] Returned =>
    [
        .. _statements.Select(statement => statement.Expression).Append(declaration.ExpressionBody?.Expression)
            .OfType<ExpressionSyntax>(),
    ];

    internal bool StaysSynchronous => !method.IsAsync && kind switch
    {
        HandlerKind.Notification => true,

        // MediatR puts the exception of such a handler into the task of its caller.
        HandlerKind.VoidRequest =>
            declaration.Body?.Statements.Count is null or 1 && Returned is [var one] && Values.IsCompleted(move, one),
        _ => Returned.SelectMany(ChoicesOf).All(IsReady),
    };

    internal void Convert()
    {
        ExpressionSyntax[] values = Returned;
        if (StaysSynchronous)
        {
            foreach (ExpressionSyntax task in values.SelectMany(ChoicesOf))
                ConvertTask(task);
            return;
        }

        if (!method.IsAsync)
            move.Edits.Before(declaration.ReturnType.SpanStart, "async ");
        if (!method.IsAsync && Array.Find(values, IsInLock) is { } locked)
            move.Leave(locked, "This method is now async. Await this task outside the lock.");

        if (kind == HandlerKind.VoidRequest)
        {
            ReturnNothing();
        }
        else if (_response is not null)
        {
            foreach (ExpressionSyntax value in values)
                ConvertValue(value, _response);
        }
    }

    private static IEnumerable<ExpressionSyntax> ChoicesOf(ExpressionSyntax value) =>
        value is ConditionalExpressionSyntax choice
            ? ChoicesOf(choice.WhenTrue).Concat(ChoicesOf(choice.WhenFalse))
            : [value];

    private bool IsReady(ExpressionSyntax task) => task is ThrowExpressionSyntax || Values.IsCompleted(move, task)
        || (_response is not null && Values.ResultOf(move, task) is not null) || next?.IsCall(task) == true;

    private bool IsInLock(ExpressionSyntax task) =>
        !IsReady(task) && task.Ancestors().OfType<LockStatementSyntax>().Any();

    private void ConvertTask(ExpressionSyntax task)
    {
        if (task is ThrowExpressionSyntax || next?.PassesOn(task) == true)
            return;

        if (Values.IsCompleted(move, task))
        {
            string completed = kind == HandlerKind.Notification ? "ValueTask.CompletedTask" : $"new({Nothing})";
            move.Edits.Replace(task.Span, completed);
        }
        else if (kind == HandlerKind.Notification)
        {
            move.Edits.Wrap(task, "new ValueTask(", ")");
        }
        else
        {
            move.Edits.Replace(((InvocationExpressionSyntax)task).Expression.Span, "new");
            Values.ToResult(move, Values.ResultOf(move, task)!, _response!);
        }
    }

    private void ConvertValue(ExpressionSyntax value, ITypeSymbol response)
    {
        if (method.IsAsync)
        {
            if (value is not AwaitExpressionSyntax awaited || next?.PassesOn(awaited.Expression) != true)
                Values.ToResult(move, value, response);
        }
        else if (Values.ResultOf(move, value) is { } result)
        {
            move.Edits.Replace(value.SpanStart, result.SpanStart, "");
            move.Edits.Replace(result.Span.End, value.Span.End, "");
            Values.ToResult(move, result, response);
        }
        else if (value is not ThrowExpressionSyntax)
        {
            if (next?.PassesOn(value) != true && !Values.IsPlain(response))
                move.Edits.Wrap(value, "CatgaResult.Success(", ")");
            Await(value);
        }
    }

    private void Await(ExpressionSyntax task)
    {
        bool isTight = Values.IsPrimary(task);
        move.Edits.Wrap(task, isTight ? "await " : "await (", isTight ? "" : ")");
    }

    private void ReturnNothing()
    {
        foreach (ReturnStatementSyntax statement in _statements)
            ReturnNothing(statement);

        if (declaration.Body is { } body && move.Model.AnalyzeControlFlow(body) is { EndPointIsReachable: true })
        {
            SyntaxToken last = body.CloseBraceToken.GetPreviousToken();
            int end = last.TrailingTrivia.Any(SyntaxKind.EndOfLineTrivia)
                ? move.Text.Lines.GetLineFromPosition(last.Span.End).End
                : last.Span.End;
            string gap = last.IsKind(SyntaxKind.CloseBraceToken) ? move.NewLine : "";
            move.Edits.Before(end, $"{gap}{move.Break(declaration.SpanStart, 1)}return {Nothing};");
        }
        else if (declaration.ExpressionBody is { Expression: not ThrowExpressionSyntax and var work })
        {
            (string outer, string inner) = (move.Break(declaration.SpanStart), move.Break(declaration.SpanStart, 1));
            move.Edits.Replace(declaration.ParameterList.Span.End, work.SpanStart, $"{outer}{{{inner}");
            move.Edits.After(declaration.Span.End, $"{inner}return {Nothing};{outer}}}");
            if (!method.IsAsync)
                Await(work);
        }
    }

    private void ReturnNothing(ReturnStatementSyntax statement)
    {
        if (statement.Expression is not { } task)
        {
            move.Edits.Before(statement.SemicolonToken.SpanStart, $" {Nothing}");
        }
        else if (Values.IsCompleted(move, task))
        {
            move.Edits.Replace(task.Span, Nothing);
        }
        else
        {
            bool isInBlock = statement.Parent is BlockSyntax or SwitchSectionSyntax;
            move.Edits.Replace(statement.SpanStart, task.SpanStart, isInBlock ? "" : "{ ");
            move.Edits.After(
                statement.Span.End,
                isInBlock ? $"{move.Break(statement.SpanStart)}return {Nothing};" : $" return {Nothing}; }}");
            Await(task);
        }
    }
}
