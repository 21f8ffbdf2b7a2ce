namespace Catga.FromMediatR.Conversion;

/// <summary>Converts what one request handler, notification handler or behavior returns.</summary>
/// <remarks>
/// Making a method async changes when it throws, when it leaves a try or using statement, and who sees the AsyncLocal
/// values that it sets. A method becomes async only if no code can notice that, or if it handles a request without a
/// response, because MediatR awaits such a handler in an async method.
/// </remarks>
internal sealed class ReturnConverter(
    FileConversion file, MethodDeclarationSyntax declaration, IMethodSymbol method, HandlerKind kind,
    NextDelegateConverter? next)
{
    private readonly ITypeSymbol? _response = MediatRSymbols.ResponseOf(method);
    private readonly MethodBody _body = new(file, declaration);

    /// <summary>Whether a method with a response returns a task that another method created.</summary>
    private bool ForwardsTask => !method.IsAsync && _response is not null && !_body.Choices.All(IsReady);

    private bool CanAwait => kind == HandlerKind.Request && !_body.Statements.Any(MediatRSymbols.IsProtected)
        && _body.ReturnedValues.All(
            task => task is not SwitchExpressionSyntax && file.Model.GetOperation(task)?.Type is { })
        && !SynchronousCode.IsObservable(file.Project.Solution, method);

    private string Nothing => $"{file.Unit(declaration)}.Value";

    private bool DoesNothing => declaration.Body?.Statements.Count is null or 1
        && _body.ReturnedValues is [var one] && ResponseExpressionConverter.IsCompleted(file, one);

    internal void Convert()
    {
        if (declaration is { Body: null, ExpressionBody: null })
            return;

        if (kind == HandlerKind.VoidRequest && !DoesNothing)
        {
            ReturnNothing();
        }
        else if (ForwardsTask && CanAwait)
        {
            AwaitTasks();
        }
        else if (!method.IsAsync)
        {
            ConvertTasks();
        }
        else if (_response is not null)
        {
            foreach (ExpressionSyntax value in _body.ReturnedValues)
            {
                if (value is not AwaitExpressionSyntax awaited || next?.PassesOn(awaited.Expression) != true)
                    ResponseExpressionConverter.ToResult(file, value, _response);
            }
        }
    }

    private bool IsReady(ExpressionSyntax task) => task is ThrowExpressionSyntax
        || ResponseExpressionConverter.IsCompleted(file, task)
        || (_response is not null && ResponseExpressionConverter.ResultOf(file, task) is not null)
        || next?.IsCall(task) == true;

    private void AwaitTasks()
    {
        file.Edits.InsertBefore(declaration.ReturnType.SpanStart, "async ");
        foreach (ExpressionSyntax task in _body.ReturnedValues)
        {
            if (ResponseExpressionConverter.ResultOf(file, task) is { } value)
            {
                file.Edits.Replace(task.SpanStart, value.SpanStart, "");
                file.Edits.Replace(value.Span.End, task.Span.End, "");
                ResponseExpressionConverter.ToResult(file, value, _response!);
                continue;
            }

            if (!ResponseExpressionConverter.IsPlain(_response))
                file.Edits.Wrap(task, $"CatgaResult.Success<{file.Display(_response!, task)}>(", ")");

            // The task did not resume on the caller's synchronization context, which a caller may block.
            file.Edits.InsertAfter(task.Span.End, ".ConfigureAwait(false)");
            Await(task);
        }
    }

    private void ConvertTasks()
    {
        string function = _body.FindFreeName("ToResultAsync");
        if (ForwardsTask)
        {
            string type = file.Display(_response!, declaration);
            const string Awaited = "await task.ConfigureAwait(false)";
            _body.Append(
                isReturned: true,
                "",
                $"static async ValueTask<CatgaResult<{type}>> {function}(Task<{type}> task) =>",
                ResponseExpressionConverter.IsPlain(_response)
                    ? $"\t{Awaited};"
                    : $"\tCatgaResult.Success<{type}>({Awaited});");
        }

        foreach (ExpressionSyntax task in _body.Choices)
        {
            if (_response is null || IsReady(task))
                ConvertTask(task);
            else
                file.Edits.Wrap(task, $"{function}(", ")");
        }
    }

    private void ConvertTask(ExpressionSyntax task)
    {
        if (task is ThrowExpressionSyntax || next?.PassesOn(task) == true)
            return;

        if (ResponseExpressionConverter.IsCompleted(file, task))
        {
            string completed = kind == HandlerKind.Notification ? "ValueTask.CompletedTask" : $"new({Nothing})";
            file.Edits.Replace(task.Span, completed);
        }
        else if (kind == HandlerKind.Notification)
        {
            file.Edits.Wrap(task, "new ValueTask(", ")");
        }
        else
        {
            file.Edits.Replace(((InvocationExpressionSyntax)task).Expression.Span, "new");
            ResponseExpressionConverter.ToResult(file, ResponseExpressionConverter.ResultOf(file, task)!, _response!);
        }
    }

    private void Await(ExpressionSyntax task)
    {
        bool isTight = ResponseExpressionConverter.IsPrimary(task);
        file.Edits.Wrap(task, isTight ? "await " : "await (", isTight ? "" : ")");
    }

    private void ReturnNothing()
    {
        if (!method.IsAsync)
            file.Edits.InsertBefore(declaration.ReturnType.SpanStart, "async ");
        foreach (ReturnStatementSyntax statement in _body.Statements)
            ReturnNothing(statement);

        if (declaration.Body is { } body && file.Model.AnalyzeControlFlow(body) is { EndPointIsReachable: true })
        {
            _body.Append(isReturned: false, $"return {Nothing};");
        }
        else if (declaration.ExpressionBody is { Expression: not ThrowExpressionSyntax and var work })
        {
            _body.Append(isReturned: false, $"return {Nothing};");
            if (!method.IsAsync)
                Await(work);
        }
    }

    private void ReturnNothing(ReturnStatementSyntax statement)
    {
        if (statement.Expression is not { } task)
        {
            file.Edits.InsertBefore(statement.SemicolonToken.SpanStart, $" {Nothing}");
        }
        else if (ResponseExpressionConverter.IsCompleted(file, task))
        {
            file.Edits.Replace(task.Span, Nothing);
        }
        else
        {
            if (task.IsProtected())
            {
                file.Flag(statement, "This method now awaits this task inside its try, using or lock statement. "
                    + "Before, it left that statement first. To keep that order, await the task after the statement.");
            }

            bool isInBlock = statement.Parent is BlockSyntax or SwitchSectionSyntax;
            file.Edits.Replace(statement.SpanStart, task.SpanStart, isInBlock ? "" : "{ ");
            file.Edits.InsertAfter(
                statement.Span.End,
                isInBlock ? $"{file.Break(statement.SpanStart)}return {Nothing};" : $" return {Nothing}; }}");
            Await(task);
        }
    }
}
