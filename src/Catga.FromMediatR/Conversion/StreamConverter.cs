namespace Catga.FromMediatR.Conversion;

/// <summary>Passes the token to the enumerator of a returned stream, which MediatR does and Catga does not.</summary>
internal static class StreamConverter
{
    internal static void Convert(
        FileConversion file, MethodDeclarationSyntax declaration, IMethodSymbol method, NextDelegateConverter? next)
    {
        // An iterator has no such expressions, and already gets the token as its parameter.
        MethodBody body = new(file, declaration);
        ExpressionSyntax[] streams =
            Array.FindAll(body.Choices, each => each is not ThrowExpressionSyntax && next?.IsCall(each) != true);
        if (streams.Length == 0)
            return;

        IParameterSymbol token = method.Parameters.Skip(1).First(each => !each.Type.IsNext());
        if (body.Assigns(token))
            file.Flag(declaration, $"This method reassigns {token.Name}. Enumerate with the original token.");

        string function = body.FindFreeName("EnumerateAsync");
        string type = $"IAsyncEnumerable<{file.Display(MediatRSymbols.ResponseOf(method)!, declaration)}>";
        file.ImportType("System.Runtime.CompilerServices", "EnumeratorCancellationAttribute", declaration);
        body.Append(
            isReturned: true,
            "",
            $"static async {type} {function}(",
            $"\t{type} items, [EnumeratorCancellation] CancellationToken token)",
            "{",
            "\tawait foreach (var item in items.WithCancellation(token).ConfigureAwait(false))",
            "\t{",
            "\t\tyield return item;",
            "\t}",
            "}");
        string argument = declaration.ParameterList.Parameters[token.Ordinal].Identifier.Text;
        foreach (ExpressionSyntax stream in streams)
            file.Edits.Wrap(stream, $"{function}(", $", {argument})");
    }
}
