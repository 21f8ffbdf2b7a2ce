namespace Catga.FromMediatR.Conversion;

/// <summary>Converts the calls of the mediator and of handlers. Each one still returns a task.</summary>
internal static class CallConverter
{
    internal static string NewNameOf(IMethodSymbol method) => method.Name switch
    {
        "Send" => "SendAsync",
        "Publish" => "PublishAsync",
        "CreateStream" => "StreamAsync",
        _ => "HandleAsync",
    };

    internal static void Convert(FileConversion file, InvocationExpressionSyntax call, IMethodSymbol method)
    {
        SeparatedSyntaxList<ArgumentSyntax> arguments = call.ArgumentList.Arguments;
        if (method.ContainingType.IsNext())
        {
            // The Func that replaces the delegate has no optional parameter.
            if (method.Parameters.Length > arguments.Count && !file.ConvertedNodes.Contains(call.Expression))
                file.Edits.InsertBefore(call.ArgumentList.CloseParenToken.SpanStart, "default");
            return;
        }

        HandlerKind kind = MediatRSymbols.KindOf(method);
        bool isOfMediator = method.ContainingType.IsOfMediatR() && method.Name is "Send" or "Publish" or "CreateStream";
        if ((kind == HandlerKind.None && !isOfMediator) || call.NameOf() is not { } name)
            return;

        if (method.Name != "Publish" && isOfMediator && !method.IsGenericMethod)
        {
            file.RenamedCalls.Add(name);
            file.Flag(name, $"Cast the request to its interface, and call {NewNameOf(method)}.");
            return;
        }

        if (IsInExpressionTree(file, call) && MockConverter.FindSetup(file, call) is null)
        {
            // The call stays as it is, so that the build fails until the user has changed it.
            file.RenamedCalls.Add(name);
            file.Flag(name, "This call is in an expression tree, which a library such as Hangfire reads instead of "
                + $"running it. Call {NewNameOf(method)} in your own method, and call that method here.");
            return;
        }

        bool isEvent = method.Name == "Publish" || kind == HandlerKind.Notification;
        ITypeSymbol? response = MediatRSymbols.ResponseOf(method);
        file.Edits.Replace(response is null && !isEvent ? name.Span : name.Identifier.Span, NewNameOf(method));
        file.RenamedCalls.Add(name);
        if (!MockConverter.TryConvert(file, call, method, isEvent) && method.ReturnType.Name == "Task")
            KeepTask(file, call, response, isEvent);
        if (method.Name == "Publish" && !method.IsGenericMethod)
            CastEvent(file, call, arguments[0].Expression);
        if (kind is HandlerKind.Behavior or HandlerKind.StreamBehavior)
            ConvertNext(file, call, method);
    }

    /// <summary>Flags the calls that compile after the conversion, but can behave differently.</summary>
    internal static void Check(FileConversion file, InvocationExpressionSyntax call, IMethodSymbol method)
    {
        if (method is { Name: "GetMethod" or "InvokeMember", ContainingType.Name: "Type" }
            && file.Model.GetConstantValue(call.ArgumentList.Arguments[0].Expression).Value
                is "Handle" or "Send" or "Publish")
        {
            file.Flag(call, "If this method belongs to a handler or the mediator, its name and return type change.");
        }

        if (method.Is("CreateStream") && method.IsGenericMethod && call.Parent is not CommonForEachStatementSyntax
            && MockConverter.FindSetup(file, call) is null)
        {
            file.Flag(call, "StreamAsync calls the handler immediately, with this token. MediatR called it at each "
                + "enumeration, with the enumerator's token too. Check how this stream is enumerated.");
        }

        if (method.Is("Send"))
            ForwardedTaskCheck.Check(file, call);
    }

    private static bool IsInExpressionTree(FileConversion file, SyntaxNode call) => call.Ancestors().Any(each =>
        each is LambdaExpressionSyntax or QueryExpressionSyntax
        && file.Model.GetTypeInfo(each).ConvertedType?.Name
            is "Expression" or "LambdaExpression" or "IQueryable" or "IOrderedQueryable");

    private static void KeepTask(
        FileConversion file, InvocationExpressionSyntax call, ITypeSymbol? response, bool isEvent)
    {
        file.Edits.InsertAfter(call.Span.End, isEvent
            ? call.IsAwaited() ? "" : ".AsTask()"
            : file.UsingCatga(response is null ? ".ThrowIfFailedAsync()" : ".GetValueOrThrowAsync()"));
    }

    private static void CastEvent(FileConversion file, InvocationExpressionSyntax call, ExpressionSyntax notification)
    {
        ITypeSymbol? type = file.Model.GetTypeInfo((notification as CastExpressionSyntax)?.Expression ?? notification)
            .Type;
        if (MockConverter.FindSetup(file, call) is null && !type.Is("INotification")
            && type?.AllInterfaces.Any(each => each.Is("INotification")) != true)
        {
            file.Flag(call, "If this object is not a notification, the cast throws InvalidCastException. MediatR "
                + "threw ArgumentException. Check your catch blocks.");
        }

        bool isTight = ResponseExpressionConverter.IsPrimary(notification);
        file.Edits.Wrap(notification, file.UsingCatga("(INotification)") + (isTight ? "" : "("), isTight ? "" : ")");
    }

    // A test calls a behavior with a delegate in place of the handler.
    private static void ConvertNext(FileConversion file, InvocationExpressionSyntax call, IMethodSymbol method)
    {
        if (call.ArgumentList.Arguments is not [_, { NameColon: null, Expression: var next }, { NameColon: null }]
            || !method.Parameters[1].Type.Is("RequestHandlerDelegate"))
        {
            file.Flag(call, "Pass the request, a DelegateNext and the token to this behavior.");
            return;
        }

        if (file.SymbolOf(next) is IParameterSymbol { ContainingSymbol: IMethodSymbol caller }
            && MediatRSymbols.KindOf(caller) == HandlerKind.Behavior)
        {
            file.Flag(call, "Pass next to this behavior unchanged.");
            return;
        }

        string response = file.Display(MediatRSymbols.ResponseOf(method)!, call);
        (string open, string close) = next is SimpleNameSyntax or MemberAccessExpressionSyntax
            ? ("", "")
            : ($"new {RemainingTypeNameConverter.FuncOf(file, call)}Task<{response}>>(", ")");
        file.Edits.Wrap(
            next,
            $"new DelegateNext<{file.Display(method.Parameters[0].Type, call)}, {response}>(async (_, token) => "
                + $"CatgaResult.Success(await {open}",
            $"{close}({(file.Project.NextTakesToken ? "token" : "")})))");
    }
}
