namespace Catga.FromMediatR.Converting;

/// <summary>Converts the names of MediatR that no other conversion has dealt with.</summary>
internal static class TypeNames
{
    private static readonly HashSet<string> Shared = new(StringComparer.Ordinal)
    {
        "IMediator", "ISender", "IPublisher", "IRequest", "IRequestHandler", "INotification", "INotificationHandler",
        "IStreamRequest", "IStreamRequestHandler", "IPipelineBehavior", "IStreamPipelineBehavior", "Unit",
    };

    internal static void Convert(FileMove move, SimpleNameSyntax name)
    {
        if (name.IsVar || move.Renamed.Contains(name)
            || name.FirstAncestorOrSelf<UsingDirectiveSyntax>() is { Alias: null })
            return;

        SymbolInfo found = move.Model.GetSymbolInfo(name);
        switch (found.Symbol ?? found.CandidateSymbols.FirstOrDefault())
        {
            case INamedTypeSymbol type when type.IsOfMediatR() && type.Name == name.Identifier.ValueText:
                ConvertType(move, name, type);
                break;
            case { IsStatic: true, Name: "Task" } task when task.ContainingType.Is("Unit"):
                move.Edits.Replace(name.Parent!.Span, $"Task.FromResult({move.Unit(name)}.Value)");
                break;
            case IMethodSymbol method when MediatRSymbols.KindOf(method) != HandlerKind.None
                || method.ContainingType.Is("ISender") || method.ContainingType.Is("IPublisher"):
                if (name.IsPartOfStructuredTrivia() || IsInNameOf(name))
                    move.Edits.Replace(name.Identifier.Span, Calls.NewNameOf(method));
                else
                    move.Leave(name, $"Call {Calls.NewNameOf(method)} here, with arguments that are not dynamic.");
                break;
        }
    }

    /// <summary>The delegate of a behavior, as a test declares it.</summary>
    internal static string FuncOf(FileMove move, SyntaxNode place) => $"{move.Named("System", "Func", place)}<"
        + (move.Project.NextTakesToken ? $"{move.Named("System.Threading", "CancellationToken", place)}, " : "");

    private static bool IsInNameOf(SyntaxNode name) =>
        name.FirstAncestorOrSelf<InvocationExpressionSyntax>()?.Expression.ToString() == "nameof";

    /// <summary>Whether a type is that of a constructor's parameter, or is asked of the container.</summary>
    private static bool IsResolved(SimpleNameSyntax name) =>
        name.FirstAncestorOrSelf<ParameterSyntax>()?.Parent?.Parent
            is ConstructorDeclarationSyntax or ClassDeclarationSyntax or RecordDeclarationSyntax
        || name.Ancestors().OfType<GenericNameSyntax>()
            .Any(call => call.Identifier.Text is "GetService" or "GetServices" or "GetRequiredService");

    private static void ConvertType(FileMove move, SimpleNameSyntax name, INamedTypeSymbol type)
    {
        int start = name.IsQualified() ? name.Parent!.SpanStart : name.SpanStart;
        if (Shared.Contains(type.Name))
        {
            if (name.IsQualified())
                move.Edits.Replace(start, name.SpanStart, "Catga.");
            else
                move.Imports.Add("Catga");
            if (type.Name.EndsWith("Handler", StringComparison.Ordinal) && IsResolved(name))
                move.Leave(name, "Catga registers a handler under its class alone. Ask the container for that class.");
        }
        else if (type.Name == "RequestHandlerDelegate" && name is GenericNameSyntax { TypeArgumentList: var response })
        {
            move.Edits.Replace(start, response.LessThanToken.Span.End, $"{FuncOf(move, name)}Task<");
            move.Edits.After(name.Span.End, ">");
        }
        else if (type.Name == "IBaseRequest"
            && name.Parent?.Parent is TypeParameterConstraintClauseSyntax { Constraints: [var first, ..] }
            && first == name.Parent)
        {
            move.Edits.Replace(name.Span, "notnull");
        }
        else if (!name.IsPartOfStructuredTrivia())
        {
            // With its namespace, the type still compiles, and is reported until it has gone.
            if (!name.IsQualified())
                move.Edits.Before(start, $"{type.ContainingNamespace.ToDisplayString()}.");
            move.Leave(name, AdviceFor(type.Name));
        }
    }

    private static string AdviceFor(string type) => type switch
    {
        "IRequestExceptionHandler" or "IRequestExceptionAction" or "RequestExceptionHandlerState" =>
            "Catga does not call this class. Write a behavior that catches the exception.",
        "IBaseRequest" => "Catga has no IBaseRequest. Use IRequest<T>, or an interface of your own.",
        "INotificationPublisher" or "NotificationHandlerExecutor" =>
            "Implement the INotificationPublisher of Catga, and register it with AddNotificationPublisher.",
        "AsyncRequestHandler" or "RequestHandler" or "NotificationHandler" =>
            "Catga has no base class for handlers. Implement the interface instead, with a public HandleAsync.",
        "Mediator" => "Catga's mediator has no public class. Take IMediator from the container.",
        _ => $"Catga has no {type}.",
    };
}
