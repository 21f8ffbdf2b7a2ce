namespace Catga.FromMediatR.Conversion;

/// <summary>Converts the calls with which Moq, NSubstitute and FakeItEasy set up or check a mock.</summary>
internal static class MockConverter
{
    private const string Unconfigured =
        "An unconfigured mock returns a failure from SendAsync. Set it up to return CatgaResult.Success(…).";

    private static readonly string[] Denials = ["Never", "DidNotReceive", "MustNotHaveHappened", "Received(0)"];

    /// <summary>Returns the call that sets up or verifies a mock; null if the call is a real one.</summary>
    internal static InvocationExpressionSyntax? FindSetup(FileConversion move, InvocationExpressionSyntax call)
    {
        // These libraries take the call in a lambda, or chain their own call before or after it.
        InvocationExpressionSyntax? around = call.Parent is LambdaExpressionSyntax { Parent: ArgumentSyntax argument }
            ? argument.Parent!.Parent as InvocationExpressionSyntax
            : null;
        ExpressionSyntax? receiver = (call.Expression as MemberAccessExpressionSyntax)?.Expression;
        return IsOfLibrary(move, around) && !IsAnswer(around!) ? around
            : IsOfLibrary(move, call.NextCall()) || IsOfLibrary(move, receiver as InvocationExpressionSyntax) ? call
            : null;
    }

    /// <summary>Flags the creation of a mediator mock whose file never sets up or verifies a call.</summary>
    internal static void CheckCreation(FileConversion move, SimpleNameSyntax mediator)
    {
        SyntaxNode? creation = mediator.Ancestors()
            .FirstOrDefault(each => each is ObjectCreationExpressionSyntax or InvocationExpressionSyntax);
        if (mediator.Parent is TypeArgumentListSyntax && IsOfLibrary(move, creation)
            && !mediator.SyntaxTree.GetRoot().DescendantTokens().Any(token => token.Text is "Send" or "Publish"))
        {
            move.Flag(mediator, Unconfigured);
        }
    }

    /// <summary>Returns false if the call is a real one.</summary>
    internal static bool TryConvert(
        FileConversion move, InvocationExpressionSyntax call, ITypeSymbol? response, bool isEvent)
    {
        if (FindSetup(move, call) is not { } setup)
            return false;

        bool hasAnswer = false;
        for (InvocationExpressionSyntax? then = setup.NextCall(); IsOfLibrary(move, then); then = then!.NextCall())
        {
            hasAnswer |= IsAnswer(then!);
            if (then!.NameOf()!.Identifier.Text.StartsWith("Returns", StringComparison.Ordinal))
                ConvertAnswers(move, then!, response, isEvent);
        }

        if (!hasAnswer && !isEvent && move.Model.GetTypeInfo(call).Type?.Name == "Task" && !HasSetup(call, setup))
            move.Flag(call, Unconfigured);
        return true;
    }

    private static bool IsOfLibrary(FileConversion move, SyntaxNode? call) =>
        call is not null && move.SymbolOf(call)?.ContainingAssembly?.Name is "Moq" or "NSubstitute" or "FakeItEasy";

    private static bool IsAnswer(InvocationExpressionSyntax call) => call.NameOf()!.Identifier.Text is var name
        && (name.StartsWith("Returns", StringComparison.Ordinal) || name.StartsWith("Throws", StringComparison.Ordinal)
            || name is "Callback" or "Invokes" or "Do");

    // Verifying that a call did not happen needs no return value. Otherwise, the class must set one up somewhere.
    private static bool HasSetup(InvocationExpressionSyntax call, InvocationExpressionSyntax check)
    {
        string whole = check.FirstAncestorOrSelf<StatementSyntax>()?.ToString() ?? "";
        string name = call.NameOf()!.Identifier.Text;
        return Denials.Any(whole.Contains)
            || (call.FirstAncestorOrSelf<TypeDeclarationSyntax>() ?? call.SyntaxTree.GetRoot()).DescendantNodes()
                .OfType<InvocationExpressionSyntax>().Any(each => each.NameOf() is not null && IsAnswer(each)
                    && each.Expression.DescendantTokens().Any(token => token.Text == name));
    }

    private static void ConvertAnswers(
        FileConversion move, InvocationExpressionSyntax call, ITypeSymbol? response, bool isEvent)
    {
        foreach (ExpressionSyntax given in call.ArgumentList.Arguments.Select(argument => argument.Expression))
        {
            ExpressionSyntax? answer = given is LambdaExpressionSyntax lambda ? lambda.ExpressionBody : given;
            ITypeSymbol? type = answer is null ? null : move.Model.GetTypeInfo(answer).Type;
            if (answer is ThrowExpressionSyntax || type?.Name is "IAsyncEnumerable" or "TimeSpan")
                continue;

            if (answer is not null && ResponseExpressionConverter.IsCompleted(move, answer))
            {
                string done = isEvent ? "CompletedTask" : move.OfCatga("FromResult(CatgaResult.Success())");
                move.Edits.Replace(answer.Span, $"ValueTask.{done}");
            }
            else if (answer is not null && response is not null
                && ResponseExpressionConverter.ResultOf(move, answer) is { } result)
            {
                move.Edits.Replace(((InvocationExpressionSyntax)answer).Expression.Span, "ValueTask.FromResult");
                ResponseExpressionConverter.ToResult(move, result, response, isForced: true);
            }
            else if (answer is not null && response is not null && type?.Name != "Task"
                && given is not LambdaExpressionSyntax { AsyncKeyword.RawKind: > 0 })
            {
                ResponseExpressionConverter.ToResult(move, answer, response, isForced: true);
            }
            else
            {
                move.Flag(given, $"Change this mock to return a {(isEvent ? "ValueTask" : "CatgaResult")}.");
            }
        }
    }
}
