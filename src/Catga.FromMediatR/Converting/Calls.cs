namespace Catga.FromMediatR.Converting;

/// <summary>Converts the calls of the mediator and of handlers. Each one still returns a task.</summary>
internal static class Calls
{
    internal static string NewNameOf(IMethodSymbol method) => method.Name switch
    {
        "Send" => "SendAsync",
        "Publish" => "PublishAsync",
        "CreateStream" => "StreamAsync",
        _ => "HandleAsync",
    };

    internal static void Convert(FileMove move, InvocationExpressionSyntax call, IMethodSymbol method)
    {
        SeparatedSyntaxList<ArgumentSyntax> arguments = call.ArgumentList.Arguments;
        if (method.ContainingType.IsNext())
        {
            // The Func that replaces the delegate has no optional parameter.
            if (method.Parameters.Length > arguments.Count && !move.Done.Contains(call.Expression))
                move.Edits.Before(call.ArgumentList.CloseParenToken.SpanStart, "default");
            return;
        }

        HandlerKind kind = MediatRSymbols.KindOf(method);
        bool isOfMediator = method.ContainingType.IsOfMediatR() && method.Name is "Send" or "Publish" or "CreateStream";
        if ((kind == HandlerKind.None && !isOfMediator) || call.NameOf() is not { } name)
            return;

        if (method.Name != "Publish" && isOfMediator && !method.IsGenericMethod)
        {
            move.Renamed.Add(name);
            move.Leave(name, $"Cast the request to its interface, and call {NewNameOf(method)}.");
            return;
        }

        if (IsInExpressionTree(move, call) && Mocks.FindSetup(move, call) is null)
        {
            // The call stays as it is, so that the build fails until the user has changed it.
            move.Renamed.Add(name);
            move.Leave(name, "This call is in an expression tree, which a library such as Hangfire reads instead of "
                + $"running it. Call {NewNameOf(method)} in a method of your own, and call that method here.");
            return;
        }

        bool isEvent = method.Name == "Publish" || kind == HandlerKind.Notification;
        ITypeSymbol? response = MediatRSymbols.ResponseOf(method);
        move.Edits.Replace(response is null && !isEvent ? name.Span : name.Identifier.Span, NewNameOf(method));
        move.Renamed.Add(name);
        if (!Mocks.TryConvert(move, call, response, isEvent) && method.ReturnType.Name == "Task")
            KeepTask(move, call, response, isEvent);
        if (method.Name == "CreateStream" && call.Parent is not CommonForEachStatementSyntax && call.NextCall() is null)
        {
            move.Leave(name, "StreamAsync creates and calls the handler immediately. MediatR did that at each "
                + "enumeration. Check that this stream is enumerated once, right away.");
        }

        if (method.Name == "Publish" && !method.IsGenericMethod)
            CastEvent(move, arguments[0].Expression);
        if (kind is HandlerKind.Behavior or HandlerKind.StreamBehavior)
            ConvertNext(move, call, method);
    }

    private static bool IsInExpressionTree(FileMove move, SyntaxNode call) => call.Ancestors().Any(each =>
        each is LambdaExpressionSyntax or QueryExpressionSyntax
        && move.Model.GetTypeInfo(each).ConvertedType?.Name
            is "Expression" or "LambdaExpression" or "IQueryable" or "IOrderedQueryable");

    private static void KeepTask(FileMove move, InvocationExpressionSyntax call, ITypeSymbol? response, bool isEvent)
    {
        bool isAwaited =
            (call.NextCall()?.NameOf()?.ToString() == "ConfigureAwait" ? call.NextCall()! : call).Parent
                is AwaitExpressionSyntax;
        move.Edits.After(call.Span.End, isEvent
            ? isAwaited ? "" : ".AsTask()"
            : move.OfCatga(response is null ? ".ThrowIfFailedAsync()" : ".GetValueOrThrowAsync()"));
    }

    private static void CastEvent(FileMove move, ExpressionSyntax notification)
    {
        bool isTight = Values.IsPrimary(notification);
        move.Edits.Wrap(notification, move.OfCatga("(INotification)") + (isTight ? "" : "("), isTight ? "" : ")");
    }

    // A test calls a behavior with a delegate in place of the handler.
    private static void ConvertNext(FileMove move, InvocationExpressionSyntax call, IMethodSymbol method)
    {
        if (call.ArgumentList.Arguments is not [_, { NameColon: null, Expression: var next }, { NameColon: null }]
            || !method.Parameters[1].Type.Is("RequestHandlerDelegate"))
        {
            move.Leave(call, "Pass the request, a DelegateNext and the token to this behavior.");
            return;
        }

        if (move.SymbolOf(next) is IParameterSymbol { ContainingSymbol: IMethodSymbol caller }
            && MediatRSymbols.KindOf(caller) == HandlerKind.Behavior)
        {
            move.Leave(call, "Pass next to this behavior unchanged.");
            return;
        }

        string response = move.Display(MediatRSymbols.ResponseOf(method)!, call);
        (string open, string close) = next is SimpleNameSyntax or MemberAccessExpressionSyntax
            ? ("", "")
            : ($"new {TypeNames.FuncOf(move, call)}Task<{response}>>(", ")");
        move.Edits.Wrap(
            next,
            $"new DelegateNext<{move.Display(method.Parameters[0].Type, call)}, {response}>(async (_, token) => "
                + $"CatgaResult.Success(await {open}",
            $"{close}({(move.Project.NextTakesToken ? "token" : "")})))");
    }
}
