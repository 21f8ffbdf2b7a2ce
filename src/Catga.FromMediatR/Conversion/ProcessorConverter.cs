namespace Catga.FromMediatR.Conversion;

/// <summary>Gives each processor a nested behavior that calls it. Its own code stays as it is.</summary>
internal static class ProcessorConverter
{
    internal const string Before = "IRequestPreProcessor";
    internal const string After = "IRequestPostProcessor";

    /// <summary>Returns the name of a processor's behavior, for use in <c>typeof</c>.</summary>
    internal static string BehaviorOf(string processor, string contract) =>
        contract == After ? $"{processor}.AfterHandler" : $"{processor}.BeforeHandler<>";

    /// <summary>Whether a processor gets a behavior. Any other one is flagged at the name of its interface.</summary>
    internal static bool HasBehavior(INamedTypeSymbol type) => !type.IsAbstract && type.Interfaces.Any(IsContract)
        && type.AllInterfaces.Count(IsContract) == 1 && !type.GetMembers("Process").IsEmpty;

    internal static void Convert(FileConversion file, TypeDeclarationSyntax declaration, INamedTypeSymbol type)
    {
        SeparatedSyntaxList<BaseTypeSyntax> bases = declaration.BaseList!.Types;
        if (!HasBehavior(type) || declaration.CloseBraceToken.RawKind == 0
            || bases.FirstOrDefault(each => IsContract(file.SymbolOf(each.Type))) is not { } listed)
        {
            return;
        }

        file.ConvertedNodes.Add(listed);
        foreach (MethodDeclarationSyntax method in declaration.Members.OfType<MethodDeclarationSyntax>())
            ReplaceInheritedDocumentation(file, method);

        int index = bases.IndexOf(listed);
        SyntaxToken separator = listed.GetFirstToken().GetPreviousToken();
        if (index + 1 < bases.Count)
            file.Edits.Replace(listed.SpanStart, bases[index + 1].SpanStart, "");
        else
            file.Edits.Replace(separator.GetPreviousToken().Span.End, listed.Span.End, "");

        var contract = (INamedTypeSymbol)file.SymbolOf(listed.Type)!;
        string owner = $"{declaration.Identifier}{declaration.TypeParameterList}";
        string[] arguments = [.. contract.TypeArguments.Select(argument => file.Display(argument, listed))];
        string[] lines = contract.Name == Before
            ? Write(owner, "BeforeHandler<TResult>", arguments[0], "TResult",
                "await processor.Process(request, cancellationToken).ConfigureAwait(false);",
                "return await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);")
            : Write(owner, "AfterHandler", arguments[0], arguments[1],
                "var result = await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);",
                "if (result.IsSuccess)",
                "{",
                "\tawait processor.Process(request, result.Value, cancellationToken).ConfigureAwait(false);",
                "}",
                "",
                "return result;");
        int end = declaration.CloseBraceToken.GetPreviousToken().FullSpan.End;
        file.Edits.InsertBefore(end, file.UsingCatga(file.Indent(declaration.SpanStart, lines)) + file.NewLine);
    }

    internal static bool IsContract(ISymbol? type) => type.Is(Before) || type.Is(After);

    // Without its interface, the method has no documentation to inherit.
    private static void ReplaceInheritedDocumentation(FileConversion file, MethodDeclarationSyntax method)
    {
        if (method.Identifier.Text != "Process" || method.Modifiers.Any(SyntaxKind.OverrideKeyword)
            || method.DescendantNodes(descendIntoTrivia: true).OfType<XmlEmptyElementSyntax>()
                .FirstOrDefault(each => each.Name.ToString() == "inheritdoc") is not { } inherited)
        {
            return;
        }

        SeparatedSyntaxList<ParameterSyntax> parameters = method.ParameterList.Parameters;
        string[] meanings = parameters.Count == 2
            ? ["request", "cancellation token"]
            : ["request", "response", "cancellation token"];
        string[] lines =
        [
            "<summary>Processes a request.</summary>",
            .. parameters.Zip(meanings, (each, meaning) => $"<param name=\"{each.Identifier}\">The {meaning}.</param>"),
            "<returns>A task that represents the operation.</returns>",
        ];
        file.Edits.Replace(inherited.Span, string.Join($"{file.Break(method.SpanStart)}/// ", lines));
    }

    private static string[] Write(string owner, string name, string request, string response, params string[] body) =>
    [
        "/// <summary>Calls this processor in the pipeline of a request.</summary>",
        .. name.EndsWith(">", StringComparison.Ordinal)
            ? ["/// <typeparam name=\"TResult\">The type of the response.</typeparam>"]
            : Array.Empty<string>(),
        $"public sealed class {name}({owner} processor) : IPipelineBehavior<{request}, {response}>",
        "{",
        "\t/// <inheritdoc/>",
        $"\tpublic async ValueTask<CatgaResult<{response}>> HandleAsync<TNext>(",
        $"\t\t{request} request, TNext next, CancellationToken cancellationToken)",
        $"\t\twhere TNext : struct, INext<{request}, {response}>",
        "\t{",
        .. body.Select(line => "\t\t" + line),
        "\t}",
        "}",
    ];
}
