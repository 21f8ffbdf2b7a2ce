namespace Catga.FromMediatR.Conversion;

/// <summary>Converts the method <c>Handle</c> of a handler or a behavior.</summary>
internal static class HandleMethodConverter
{
    internal static void Convert(FileConversion file, MethodDeclarationSyntax declaration)
    {
        IMethodSymbol? method = file.Model.GetDeclaredSymbol(declaration);
        HandlerKind kind = MediatRSymbols.KindOf(method);
        if (method is { IsExtensionMethod: true, Name: "SendAsync" or "PublishAsync" or "StreamAsync" }
            && method.Parameters[0].Type.IsMediator())
        {
            file.Flag(declaration, $"Catga's own {method.Name} hides this extension method. Rename it and its calls.");
        }

        if (kind == HandlerKind.None)
            return;

        if (MediatRSymbols.BasesOf(method!.ContainingType).Append(method.ContainingType)
            .Any(type => !type.GetMembers("HandleAsync").IsEmpty))
        {
            file.Flag(declaration, "This class already has a HandleAsync. Rename the other method and its calls.");
        }

        bool isBehavior = kind is HandlerKind.Behavior or HandlerKind.StreamBehavior;
        file.Edits.Replace(declaration.Identifier.Span, file.UsingCatga("HandleAsync") + (isBehavior ? "<TNext>" : ""));

        // In Catga, the interface for requests without a response inherits its method.
        if (kind == HandlerKind.VoidRequest && declaration.ExplicitInterfaceSpecifier?.Name is { } contract)
            file.Edits.InsertBefore(contract.Span.End - 1, $", {file.Unit(contract)}");

        NextDelegateConverter? next = isBehavior ? new(file, declaration, method) : null;
        if (kind is HandlerKind.Stream or HandlerKind.StreamBehavior)
        {
            StreamConverter.Convert(file, declaration, method, next);
        }
        else
        {
            new ReturnConverter(file, declaration, method, kind, next).Convert();
            ConvertReturnType(file, declaration, kind);
        }

        next?.Convert(kind);
        KeepCallerName(file, declaration);
    }

    // The compiler would pass the new name to each [CallerMemberName] parameter.
    private static void KeepCallerName(FileConversion file, MethodDeclarationSyntax declaration)
    {
        IEnumerable<IGrouping<SyntaxNode, string>> calls =
            from argument in file.Model.GetOperation(declaration)?.Descendants().OfType<IArgumentOperation>() ?? []
            where argument.ArgumentKind == ArgumentKind.DefaultValue
                && argument.Value.DescendantsAndSelf().Any(value => value.ConstantValue.Value is "Handle")
            group $"{argument.Parameter!.Name}: \"Handle\"" by argument.Parent!.Syntax;
        foreach (IGrouping<SyntaxNode, string> call in calls)
        {
            if (call.Key.ChildNodes().OfType<ArgumentListSyntax>().FirstOrDefault() is { } list)
            {
                string comma = list.Arguments.Count > 0 ? ", " : "";
                file.Edits.InsertBefore(list.CloseParenToken.SpanStart, comma + string.Join(", ", call));
            }
            else
            {
                file.Flag(call.Key, "The caller's name is now HandleAsync. Pass \"Handle\" to keep the old name.");
            }
        }
    }

    private static void ConvertReturnType(FileConversion file, MethodDeclarationSyntax declaration, HandlerKind kind)
    {
        TypeSyntax type = declaration.ReturnType;
        if (type.DescendantNodesAndSelf().OfType<TypeArgumentListSyntax>().FirstOrDefault() is { } response)
        {
            file.Edits.Replace(type.SpanStart, response.SpanStart, "ValueTask<CatgaResult");
            file.Edits.InsertAfter(type.Span.End, ">");
        }
        else
        {
            string result = kind == HandlerKind.Notification ? "" : $"<CatgaResult<{file.Unit(type)}>>";
            file.Edits.Replace(type.Span, $"ValueTask{result}");
        }
    }
}
