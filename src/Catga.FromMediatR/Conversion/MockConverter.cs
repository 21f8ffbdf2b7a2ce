namespace Catga.FromMediatR.Conversion;

/// <summary>Converts the calls with which Moq, NSubstitute and FakeItEasy set up or check a mock.</summary>
internal static class MockConverter
{
    internal const string Unconfigured =
        "An unconfigured mock returns a failure from SendAsync. Set it up to return CatgaResult.Success(…).";

    /// <summary>Returns the call that sets up or verifies a mock; null if the call is a real one.</summary>
    internal static InvocationExpressionSyntax? FindSetup(FileConversion move, InvocationExpressionSyntax call)
    {
        // These libraries take the call in a lambda, or chain their own call before or after it.
        SyntaxNode body = call.Parent is MemberAccessExpressionSyntax { Name.Identifier.Text: "Result" } result
            ? result
            : call;
        InvocationExpressionSyntax? around = body.Parent is LambdaExpressionSyntax { Parent: ArgumentSyntax argument }
            ? argument.Parent!.Parent as InvocationExpressionSyntax
            : null;
        ExpressionSyntax? receiver = (call.Expression as MemberAccessExpressionSyntax)?.Expression;
        return IsOfLibrary(move, around) && !IsAnswer(around!) ? around
            : IsOfLibrary(move, call.NextCall()) || IsOfLibrary(move, receiver as InvocationExpressionSyntax) ? call
            : null;
    }

    /// <summary>Flags the creation of a mediator mock whose file never sets up or verifies a call.</summary>
    internal static void CheckCreation(FileConversion move, ExpressionSyntax creation)
    {
        if (IsOfLibrary(move, creation)
            && !creation.SyntaxTree.GetRoot().DescendantTokens().Any(token => token.Text is "Send" or "Publish"))
        {
            move.Flag(creation, Unconfigured);
        }
    }

    /// <summary>Returns false if the call is a real one.</summary>
    internal static bool TryConvert(
        FileConversion move, InvocationExpressionSyntax call, IMethodSymbol method, bool isEvent)
    {
        if (FindSetup(move, call) is not { } setup)
            return false;

        // A mock returns a stream in the same way in both libraries.
        if (method.ReturnType.Name != "Task")
            return true;

        ITypeSymbol? response = MediatRSymbols.ResponseOf(method);
        InvocationExpressionSyntax[] chain = ChainOf(move, setup);
        foreach (InvocationExpressionSyntax then in chain)
        {
            if (method.Is("Send") && response is null)
                MockCallbackConverter.Convert(move, then);
            if (then.NameOf()!.Identifier.Text.StartsWith("Returns", StringComparison.Ordinal))
                ConvertAnswers(move, then, response, isEvent);
            else if (then.NameOf()!.Identifier.Text == "PassAsync" && !isEvent)
                move.Edits.Replace(then.NameOf()!.SpanStart, then.Span.End, $"ReturnsAsync({Success(move)})");
        }

        if (chain.Any(EndsCall))
            return true;

        // The answers of a stored setup are in other statements.
        if ((chain.LastOrDefault() ?? setup).Parent is EqualsValueClauseSyntax or AssignmentExpressionSyntax
            && setup != call)
        {
            move.Flag(call, AdviceForAnswer(isEvent));
        }
        else if (!isEvent && IsMoqSetup(setup) && call.Parent is LambdaExpressionSyntax
            && (response is null || response.Is("Unit")))
        {
            InvocationExpressionSyntax last = chain.TakeWhile(IsAnswer).LastOrDefault() ?? setup;
            move.Edits.After(last.Span.End, $".ReturnsAsync({Success(move)})");
        }
        else if (!isEvent && !IsDenied(move, setup, chain) && !HasSetup(move, call)
            && !MockDefaultWriter.TryAdd(move, setup, response))
        {
            move.Flag(call, Unconfigured);
        }

        return true;
    }

    private static string AdviceForAnswer(bool isEvent) =>
        $"Change this mock to return a {(isEvent ? "ValueTask" : "CatgaResult")}.";

    private static string Success(FileConversion move) => move.OfCatga("CatgaResult.Success()");

    private static bool IsOfLibrary(FileConversion move, SyntaxNode? call) =>
        call is not null && move.SymbolOf(call)?.ContainingAssembly?.Name is "Moq" or "NSubstitute" or "FakeItEasy";

    private static InvocationExpressionSyntax[] ChainOf(FileConversion move, InvocationExpressionSyntax setup) =>
        setup.NextCall() is { } then && IsOfLibrary(move, then) ? [then, .. ChainOf(move, then)] : [];

    private static bool IsMoqSetup(InvocationExpressionSyntax call) => call.NameOf()?.Identifier.Text == "Setup";

    private static bool IsAnswer(InvocationExpressionSyntax call) =>
        EndsCall(call) || call.NameOf()!.Identifier.Text is "Callback" or "Invokes" or "Do";

    private static bool EndsCall(InvocationExpressionSyntax call) => call.NameOf()!.Identifier.Text is var name
        && (name.StartsWith("Returns", StringComparison.Ordinal) || name.StartsWith("Throws", StringComparison.Ordinal)
            || name is "PassAsync" or "CallBase");

    // Verifying that a call did not happen needs no return value.
    private static bool IsDenied(FileConversion move, SyntaxNode setup, InvocationExpressionSyntax[] chain) =>
        (chain.LastOrDefault() ?? setup).DescendantNodes().OfType<MemberAccessExpressionSyntax>().Any(access =>
            IsOfLibrary(move, access) && access.Name.Identifier.Text switch
            {
                "Never" or "DidNotReceive" or "DidNotReceiveWithAnyArgs" or "MustNotHaveHappened" => true,
                "Received" or "Exactly" =>
                    access.Parent is InvocationExpressionSyntax { ArgumentList.Arguments: [var count] }
                    && move.Model.GetConstantValue(count.Expression).Value is 0,
                _ => false,
            });

    // Only a setup for the same request counts, earlier in the same test or in code that runs before each test.
    private static bool HasSetup(FileConversion move, InvocationExpressionSyntax call)
    {
        MemberDeclarationSyntax? test = call.FirstAncestorOrSelf<MemberDeclarationSyntax>();
        ITypeSymbol? request = RequestOf(move, call);
        return request is not null && test?.Parent?.ChildNodes().OfType<MemberDeclarationSyntax>()
            .Where(member => member == test || RunsBeforeTests(member))
            .SelectMany(member => member.DescendantNodes().OfType<InvocationExpressionSyntax>())
            .Where(other => other.SpanStart < call.SpanStart || !test.Span.Contains(other.Span))
            .Any(other => other.NameOf()?.Identifier.Text == call.NameOf()!.Identifier.Text
                && RequestOf(move, other) is { } type
                && (SymbolEqualityComparer.Default.Equals(request, type) || request.IsDerivedFrom(type))
                && FindSetup(move, other) is { } setup
                && (IsMoqSetup(setup) || ChainOf(move, setup).Any(EndsCall))) == true;
    }

    private static bool RunsBeforeTests(MemberDeclarationSyntax member) => member is ConstructorDeclarationSyntax
        || member.AttributeLists.SelectMany(list => list.Attributes)
            .Any(each => each.Name.GetLastToken().Text is "SetUp" or "OneTimeSetUp" or "TestInitialize");

    private static ITypeSymbol? RequestOf(FileConversion move, InvocationExpressionSyntax call) =>
        call.ArgumentList.Arguments is [var first, ..] ? move.Model.GetTypeInfo(first.Expression).Type : null;

    private static void ConvertAnswers(
        FileConversion move, InvocationExpressionSyntax call, ITypeSymbol? response, bool isEvent)
    {
        if (call.NameOf() is GenericNameSyntax { Identifier.Text: "ReturnsAsync", TypeArgumentList: var types })
            move.Edits.Wrap(types.Arguments.Last(), "CatgaResult<", ">");

        // In Moq, the other arguments are delays.
        foreach (ExpressionSyntax given in call.ArgumentList.Arguments.Select(argument => argument.Expression)
            .Take(move.SymbolOf(call)!.ContainingAssembly.Name == "Moq" ? 1 : int.MaxValue))
        {
            IEnumerable<ExpressionSyntax?> answers = given switch
            {
                LambdaExpressionSyntax { Block: { } block } =>
                    MethodBody.ReturnsOf(block).Select(each => each.Expression),
                LambdaExpressionSyntax lambda => [lambda.ExpressionBody],
                _ => [given],
            };
            if (given is LambdaExpressionSyntax { AsyncKeyword.RawKind: > 0 }
                || !answers.All(answer => TryConvertAnswer(move, answer!, response, isEvent)))
            {
                move.Flag(given, AdviceForAnswer(isEvent));
            }
        }
    }

    private static bool TryConvertAnswer(
        FileConversion move, ExpressionSyntax answer, ITypeSymbol? response, bool isEvent)
    {
        ITypeSymbol? type = move.Model.GetTypeInfo(answer).ConvertedType;
        ExpressionSyntax? value = ResponseExpressionConverter.ResultOf(move, answer);
        if (answer is ThrowExpressionSyntax)
            return true;

        if (ResponseExpressionConverter.IsCompleted(move, answer)
            || (response is null && value is not null && move.SymbolOf(value).Is("Value")))
        {
            string task = move.Named("System.Threading.Tasks", "ValueTask", answer);
            move.Edits.Replace(answer.Span, isEvent ? $"{task}.CompletedTask" : $"{task}.FromResult({Success(move)})");
            return true;
        }

        if (response is null || (value is null && (type is { Name: "Task" } or { TypeKind: TypeKind.Delegate }
            || move.Model.GetOperation(answer) is IMethodReferenceOperation)))
        {
            return false;
        }

        if (value is not null)
            move.Edits.Replace(((InvocationExpressionSyntax)answer).Expression.Span, "ValueTask.FromResult");
        ResponseExpressionConverter.ToResult(move, value ?? answer, response, isForced: true);
        return true;
    }
}
