namespace Catga.FromMediatR.Conversion;

/// <summary>Converts the calls with which Moq, NSubstitute and FakeItEasy set up or check a mock.</summary>
internal static class MockConverter
{
    internal const string Unconfigured =
        "An unconfigured mock returns a failure from SendAsync. Set it up to return CatgaResult.Success(…).";

    /// <summary>Returns the call that sets up or verifies a mock; null if the call is a real one.</summary>
    internal static InvocationExpressionSyntax? FindSetup(FileConversion file, InvocationExpressionSyntax call)
    {
        // These libraries take the call in a lambda, or chain their own call before or after it.
        SyntaxNode body = call.Parent is MemberAccessExpressionSyntax { Name.Identifier.Text: "Result" } result
            ? result
            : call;
        InvocationExpressionSyntax? around = body.Parent is LambdaExpressionSyntax { Parent: ArgumentSyntax argument }
            ? argument.Parent!.Parent as InvocationExpressionSyntax
            : null;
        ExpressionSyntax? receiver = (call.Expression as MemberAccessExpressionSyntax)?.Expression;
        return IsOfLibrary(file, around) && !IsAnswer(around!) ? around
            : IsOfLibrary(file, call.NextCall()) || IsOfLibrary(file, receiver as InvocationExpressionSyntax) ? call
            : null;
    }

    /// <summary>Flags the creation of a mediator mock whose file never sets up or verifies a call.</summary>
    internal static void CheckCreation(FileConversion file, ExpressionSyntax creation)
    {
        if (IsOfLibrary(file, creation)
            && !creation.SyntaxTree.GetRoot().DescendantTokens().Any(token => token.Text is "Send" or "Publish"))
        {
            file.Flag(creation, Unconfigured);
        }
    }

    /// <summary>Returns false if the call is a real one.</summary>
    internal static bool TryConvert(
        FileConversion file, InvocationExpressionSyntax call, IMethodSymbol method, bool isEvent)
    {
        if (FindSetup(file, call) is not { } setup)
            return false;

        // A mock returns a stream in the same way in both libraries.
        if (method.ReturnType.Name != "Task")
            return true;

        ITypeSymbol? response = MediatRSymbols.ResponseOf(method);
        InvocationExpressionSyntax[] chain = ChainOf(file, setup);
        foreach (InvocationExpressionSyntax then in chain)
        {
            if (method.Is("Send") && response is null)
                MockCallbackConverter.Convert(file, then);
            if (then.NameOf()!.Identifier.Text.StartsWith("Returns", StringComparison.Ordinal))
                ConvertAnswers(file, then, response, isEvent);
            else if (then.NameOf()!.Identifier.Text == "PassAsync" && !isEvent)
                file.Edits.Replace(then.NameOf()!.SpanStart, then.Span.End, $"ReturnsAsync({Success(file)})");
        }

        if (chain.Any(EndsCall))
            return true;

        // The answers of a stored setup are in other statements.
        if ((chain.LastOrDefault() ?? setup).Parent is EqualsValueClauseSyntax or AssignmentExpressionSyntax
            && setup != call)
        {
            file.Flag(call, AdviceForAnswer(isEvent));
        }
        else if (!isEvent && IsMoqSetup(setup) && call.Parent is LambdaExpressionSyntax
            && (response is null || response.Is("Unit")))
        {
            InvocationExpressionSyntax last = chain.TakeWhile(IsAnswer).LastOrDefault() ?? setup;
            file.Edits.InsertAfter(last.Span.End, $".ReturnsAsync({Success(file)})");
        }
        else if (!isEvent && !IsDenied(file, setup, chain) && !HasSetup(file, call)
            && !MockDefaultWriter.TryAdd(file, setup, response))
        {
            file.Flag(call, Unconfigured);
        }

        return true;
    }

    private static string AdviceForAnswer(bool isEvent) =>
        $"Change this mock to return a {(isEvent ? "ValueTask" : "CatgaResult")}.";

    private static string Success(FileConversion file) => file.UsingCatga("CatgaResult.Success()");

    private static bool IsOfLibrary(FileConversion file, SyntaxNode? call) =>
        call is not null && file.SymbolOf(call)?.ContainingAssembly?.Name is "Moq" or "NSubstitute" or "FakeItEasy";

    private static InvocationExpressionSyntax[] ChainOf(FileConversion file, InvocationExpressionSyntax setup) =>
        setup.NextCall() is { } then && IsOfLibrary(file, then) ? [then, .. ChainOf(file, then)] : [];

    private static bool IsMoqSetup(InvocationExpressionSyntax call) => call.NameOf()?.Identifier.Text == "Setup";

    private static bool IsAnswer(InvocationExpressionSyntax call) =>
        EndsCall(call) || call.NameOf()!.Identifier.Text is "Callback" or "Invokes" or "Do";

    private static bool EndsCall(InvocationExpressionSyntax call) => call.NameOf()!.Identifier.Text is var name
        && (name.StartsWith("Returns", StringComparison.Ordinal) || name.StartsWith("Throws", StringComparison.Ordinal)
            || name is "PassAsync" or "CallBase");

    // Verifying that a call did not happen needs no return value.
    private static bool IsDenied(FileConversion file, SyntaxNode setup, InvocationExpressionSyntax[] chain) =>
        (chain.LastOrDefault() ?? setup).DescendantNodes().OfType<MemberAccessExpressionSyntax>().Any(access =>
            IsOfLibrary(file, access) && access.Name.Identifier.Text switch
            {
                "Never" or "DidNotReceive" or "DidNotReceiveWithAnyArgs" or "MustNotHaveHappened" => true,
                "Received" or "Exactly" =>
                    access.Parent is InvocationExpressionSyntax { ArgumentList.Arguments: [var count] }
                    && file.Model.GetConstantValue(count.Expression).Value is 0,
                _ => false,
            });

    // Only a setup for the same request counts, earlier in the same test or in code that runs before each test.
    private static bool HasSetup(FileConversion file, InvocationExpressionSyntax call)
    {
        MemberDeclarationSyntax? test = call.FirstAncestorOrSelf<MemberDeclarationSyntax>();
        ITypeSymbol? request = RequestOf(file, call);
        return request is not null && test?.Parent?.ChildNodes().OfType<MemberDeclarationSyntax>()
            .Where(member => member == test || RunsBeforeTests(member))
            .SelectMany(member => member.DescendantNodes().OfType<InvocationExpressionSyntax>())
            .Where(other => other.SpanStart < call.SpanStart || !test.Span.Contains(other.Span))
            .Any(other => other.NameOf()?.Identifier.Text == call.NameOf()!.Identifier.Text
                && RequestOf(file, other) is { } type
                && (SymbolEqualityComparer.Default.Equals(request, type) || request.IsDerivedFrom(type))
                && FindSetup(file, other) is { } setup
                && (IsMoqSetup(setup) || ChainOf(file, setup).Any(EndsCall))) == true;
    }

    private static bool RunsBeforeTests(MemberDeclarationSyntax member) => member is ConstructorDeclarationSyntax
        || member.AttributeLists.SelectMany(list => list.Attributes)
            .Any(each => each.Name.GetLastToken().Text is "SetUp" or "OneTimeSetUp" or "TestInitialize");

    private static ITypeSymbol? RequestOf(FileConversion file, InvocationExpressionSyntax call) =>
        call.ArgumentList.Arguments is [var first, ..] ? file.Model.GetTypeInfo(first.Expression).Type : null;

    private static void ConvertAnswers(
        FileConversion file, InvocationExpressionSyntax call, ITypeSymbol? response, bool isEvent)
    {
        if (call.NameOf() is GenericNameSyntax { Identifier.Text: "ReturnsAsync", TypeArgumentList: var types })
            file.Edits.Wrap(types.Arguments.Last(), "CatgaResult<", ">");

        // In Moq, the other arguments are delays.
        foreach (ExpressionSyntax given in call.ArgumentList.Arguments.Select(argument => argument.Expression)
            .Take(file.SymbolOf(call)!.ContainingAssembly.Name == "Moq" ? 1 : int.MaxValue))
        {
            IEnumerable<ExpressionSyntax?> answers = given switch
            {
                LambdaExpressionSyntax { Block: { } block } =>
                    MethodBody.ReturnsOf(block).Select(each => each.Expression),
                LambdaExpressionSyntax lambda => [lambda.ExpressionBody],
                _ => [given],
            };
            if (given is LambdaExpressionSyntax { AsyncKeyword.RawKind: > 0 }
                || !answers.All(answer => TryConvertAnswer(file, answer!, response, isEvent)))
            {
                file.Flag(given, AdviceForAnswer(isEvent));
            }
        }
    }

    private static bool TryConvertAnswer(
        FileConversion file, ExpressionSyntax answer, ITypeSymbol? response, bool isEvent)
    {
        ITypeSymbol? type = file.Model.GetTypeInfo(answer).ConvertedType;
        ExpressionSyntax? value = ResponseExpressionConverter.ResultOf(file, answer);
        if (answer is ThrowExpressionSyntax)
            return true;

        if (ResponseExpressionConverter.IsCompleted(file, answer)
            || (response is null && value is not null && file.SymbolOf(value).Is("Value")))
        {
            string task = file.ImportType("System.Threading.Tasks", "ValueTask", answer);
            file.Edits.Replace(answer.Span, isEvent ? $"{task}.CompletedTask" : $"{task}.FromResult({Success(file)})");
            return true;
        }

        if (response is null || (value is null && (type is { Name: "Task" } or { TypeKind: TypeKind.Delegate }
            || file.Model.GetOperation(answer) is IMethodReferenceOperation)))
        {
            return false;
        }

        if (value is not null)
            file.Edits.Replace(((InvocationExpressionSyntax)answer).Expression.Span, "ValueTask.FromResult");
        ResponseExpressionConverter.ToResult(file, value ?? answer, response, isForced: true);
        return true;
    }
}
