namespace Catga.FromMediatR.Conversion;

/// <summary>Converts the names of MediatR that no other conversion has dealt with.</summary>
internal static class RemainingTypeNameConverter
{
    private static readonly HashSet<string> SharedNames = new(StringComparer.Ordinal)
    {
        "IMediator", "ISender", "IPublisher", "IRequest", "IRequestHandler", "INotification", "INotificationHandler",
        "IStreamRequest", "IStreamRequestHandler", "IPipelineBehavior", "IStreamPipelineBehavior", "Unit",
    };

    internal static void Convert(FileConversion file, SimpleNameSyntax name)
    {
        if (name.IsVar || file.RenamedCalls.Contains(name)
            || name.FirstAncestorOrSelf<UsingDirectiveSyntax>() is { Alias: null })
            return;

        SymbolInfo found = file.Model.GetSymbolInfo(name);
        switch (found.Symbol ?? found.CandidateSymbols.FirstOrDefault())
        {
            case INamedTypeSymbol type when type.IsOfMediatR() && type.Name == name.Identifier.ValueText:
                ConvertType(file, name, type);
                break;
            case { IsStatic: true, Name: "Task" } task when task.ContainingType.Is("Unit"):
                file.Edits.Replace(name.Parent!.Span, $"Task.FromResult({file.Unit(name)}.Value)");
                break;
            case IMethodSymbol method when MediatRSymbols.KindOf(method) != HandlerKind.None
                || method.ContainingType.Is("ISender") || method.ContainingType.Is("IPublisher"):
                ConvertMethod(file, name, CallConverter.NewNameOf(method));
                break;
            case null when name is
            {
                Identifier.Text: "Handle" or "Send" or "Publish" or "CreateStream",
                Parent: MemberAccessExpressionSyntax access,
            } && file.Model.GetTypeInfo(access.Expression).Type is IDynamicTypeSymbol:
                file.Flag(name, "If this dynamic call reaches a handler or the mediator, use a typed call instead.");
                break;
        }
    }

    /// <summary>Flags code that <c>#if</c> excludes, because the compiler has no symbols for it.</summary>
    internal static void CheckExcludedCode(FileConversion file, DirectiveTriviaSyntax branch)
    {
        int end = branch.GetRelatedDirectives().Find(each => each.SpanStart > branch.SpanStart)?.SpanStart
            ?? file.Text.Length;
        if (SyntaxFactory.ParseTokens(file.Text.ToString(TextSpan.FromBounds(branch.Span.End, end))).Any(token =>
            SharedNames.Contains(token.Text) || token.Text is "MediatR" or "AddMediatR" or "Send" or "Publish"))
        {
            file.Flag(branch, "The converter skipped this conditional code. If it uses MediatR, convert it manually.");
        }
    }

    internal static string AdviceForContainer(INamedTypeSymbol type) => type.Name switch
    {
        "IMediator" or "ISender" or "IPublisher" =>
            "In Catga, ISender and IPublisher do not forward to IMediator. Replace each interface that you use, "
                + "after AddCatga().",
        "INotificationHandler" =>
            "Catga does not register handlers under this interface in the container. Use AddNotificationHandler or "
                + "RemoveNotificationHandler. Each handler runs once per notification.",
        _ => "Catga does not register this interface in the container. Use AddPipelineBehavior for a behavior or a "
            + "decorator, and AddRequestHandler for a handler.",
    };

    /// <summary>The delegate of a behavior, as a test declares it.</summary>
    internal static string FuncOf(FileConversion file, SyntaxNode place) =>
        $"{file.ImportType("System", "Func", place)}<"
        + (file.Project.NextTakesToken ? $"{file.ImportType("System.Threading", "CancellationToken", place)}, " : "");

    private static bool IsInNameOf(SyntaxNode name) =>
        name.FirstAncestorOrSelf<InvocationExpressionSyntax>()?.Expression.ToString() == "nameof";

    private static void ConvertMethod(FileConversion file, SimpleNameSyntax name, string newName)
    {
        if (name.IsPartOfStructuredTrivia() || IsInNameOf(name))
            file.Edits.Replace(name.Identifier.Span, newName);
        else
            file.Flag(name, $"Call {newName} here, with arguments that are not dynamic.");

        if (IsInNameOf(name))
            file.Flag(name, $"This name is now {newName}. Write \"{name.Identifier.Text}\" if you need the old one.");
    }

    // Declarations mean the same in both libraries. Other uses can reach the container or reflection.
    private static void CheckUse(FileConversion file, SimpleNameSyntax name, INamedTypeSymbol type)
    {
        SyntaxNode use = name.Ancestors().First(each => each is not (NameSyntax or NullableTypeSyntax));
        if (MediatRSymbols.KindOf(type) != HandlerKind.None)
        {
            if (name.IsPartOfStructuredTrivia() || IsInNameOf(name) || use is BaseTypeSyntax or TypeConstraintSyntax
                or ExplicitInterfaceSpecifierSyntax or VariableDeclarationSyntax or CastExpressionSyntax)
            {
                return;
            }

            bool isResolved = name.FirstAncestorOrSelf<ParameterSyntax>() is not null || name.Ancestors()
                .OfType<GenericNameSyntax>().Any(call => call.Identifier.Text is "GetService" or "GetRequiredService");
            if (name.FirstAncestorOrSelf<VariableDeclarationSyntax>()?.Type.Span.Contains(name.Span) != true)
            {
                file.Flag(name, isResolved
                    ? "Catga registers a handler or behavior only under its class. Resolve that class instead."
                    : AdviceForContainer(type));
            }
        }
        else if (type.IsMediator() && use is TypeOfExpressionSyntax)
        {
            file.Flag(name, AdviceForContainer(type));
        }
        else if (type.Name is "IMediator" or "ISender"
            && use is TypeArgumentListSyntax { Parent: GenericNameSyntax factory }
            && factory.FirstAncestorOrSelf<InvocationExpressionSyntax>() is { } creation
            && creation.NameOf() == factory)
        {
            MockConverter.CheckCreation(file, creation);
        }
        else if (type.MetadataName == "IRequest`1"
            && use is TypeOfExpressionSyntax or PatternSyntax or BinaryExpressionSyntax)
        {
            file.Flag(name, "In Catga, IRequest<T> is not covariant, and a request without a response is an "
                + "IRequest<Unit>. Check this type test.");
        }
    }

    private static void ConvertType(FileConversion file, SimpleNameSyntax name, INamedTypeSymbol type)
    {
        int start = name.IsQualified() ? name.Parent!.SpanStart : name.SpanStart;
        if (SharedNames.Contains(type.Name))
        {
            if (name.IsQualified())
                file.Edits.Replace(start, name.SpanStart, "Catga.");
            else
                file.Imports.Add("Catga");
            CheckUse(file, name, type);
        }
        else if (type.Name == "RequestHandlerDelegate" && name is GenericNameSyntax { TypeArgumentList: var response })
        {
            file.Edits.Replace(start, response.LessThanToken.Span.End, $"{FuncOf(file, name)}Task<");
            file.Edits.InsertAfter(name.Span.End, ">");
        }
        else if (type.Name == "IBaseRequest"
            && name.Parent?.Parent is TypeParameterConstraintClauseSyntax { Constraints: [var first, ..] }
            && first == name.Parent)
        {
            file.Edits.Replace(name.Span, "notnull");
        }
        else if (!name.IsPartOfStructuredTrivia())
        {
            // With its namespace, the type still compiles, and is reported until the user removes it.
            if (!name.IsQualified())
                file.Edits.InsertBefore(start, $"{type.ContainingNamespace.ToDisplayString()}.");
            file.Flag(name, AdviceFor(type.Name));
        }
    }

    private static string AdviceFor(string type) => type switch
    {
        "IRequestExceptionHandler" or "IRequestExceptionAction" or "RequestExceptionHandlerState" =>
            "Catga does not call this class. Write a behavior that catches the exception.",
        ProcessorConverter.Before or ProcessorConverter.After => "Catga has no processors. Remove this interface. If "
            + "MediatR ran this processor, call it from a behavior, and register that with AddPipelineBehavior.",
        "IBaseRequest" => "Catga has no IBaseRequest. Use IRequest<T>, or your own interface.",
        "INotificationPublisher" or "NotificationHandlerExecutor" =>
            "Implement Catga's INotificationPublisher, and register it with AddNotificationPublisher.",
        "AsyncRequestHandler" or "RequestHandler" or "NotificationHandler" =>
            "Catga has no base class for handlers. Implement the interface instead, with a public HandleAsync.",
        "Mediator" => "Catga's mediator has no public class. Resolve IMediator from the container.",
        _ => $"Catga has no equivalent of {type}.",
    };
}
