namespace Catga.FromMediatR.Conversion;

/// <summary>Makes a loose Moq mediator succeed for the calls that a test does not set up, as it did before.</summary>
/// <remarks>Moq returns the default value of a struct, and the default result is a failure.</remarks>
internal static class MockDefaultWriter
{
    /// <summary>Whether a type is a Moq mock of an interface with <c>Send</c>.</summary>
    internal static bool IsMock(ITypeSymbol? type) =>
        type is INamedTypeSymbol { Name: "Mock", ContainingAssembly.Name: "Moq", TypeArguments: [var mocked] }
        && mocked.AllInterfaces.Append(mocked).Any(each => each.Is("ISender"));

    internal static void ConvertCreation(FileConversion file, BaseObjectCreationExpressionSyntax creation)
    {
        if (IsStrict(file, creation))
            return;

        if (file.Project.Solution.HasRequestWithoutResponse && !TryAdd(file, creation, response: null))
            file.Flag(creation, MockConverter.Unconfigured);
        else
            MockConverter.CheckCreation(file, creation);
    }

    /// <summary>Gives a mock a default for one type of response. Returns false if that is not possible.</summary>
    internal static bool TryAdd(FileConversion file, InvocationExpressionSyntax setup, ITypeSymbol? response)
    {
        if (setup.Expression is not MemberAccessExpressionSyntax { Expression: var receiver }
            || !IsMock(file.Model.GetTypeInfo(receiver).Type) || file.SymbolOf(receiver) is not { } mock)
        {
            return false;
        }

        BaseObjectCreationExpressionSyntax[] creations =
        [
            .. setup.SyntaxTree.GetRoot().DescendantNodes().OfType<BaseObjectCreationExpressionSyntax>()
                .Where(each => SymbolEqualityComparer.Default.Equals(VariableOf(file, each), mock)),
        ];
        return creations.Length > 0 && creations.All(each => IsStrict(file, each) || TryAdd(file, each, response));
    }

    /// <summary>Writes the calls, after all other conversions have asked for them.</summary>
    internal static void Write(FileConversion file)
    {
        foreach (IGrouping<SyntaxNode, string> calls in
            file.MockDefaults.Distinct().GroupBy(each => each.Place, each => each.Call))
        {
            if (calls.Key is StatementSyntax statement)
            {
                file.Edits.InsertBefore(
                    file.EndOfLine(statement.GetLastToken()),
                    string.Concat(calls.Select(call => file.Break(statement.SpanStart) + call)));
            }
            else if (calls.Key is ConstructorDeclarationSyntax constructor)
            {
                file.Edits.InsertBefore(
                    file.EndOfLine(constructor.Body!.OpenBraceToken), file.Indent(constructor.SpanStart, calls));
            }
            else
            {
                var type = (ClassDeclarationSyntax)calls.Key;
                string access = type.Modifiers.Any(SyntaxKind.AbstractKeyword) ? "protected" : "public";
                string[] lines = ["", $"{access} {type.Identifier}()", "{", .. calls.Select(call => "\t" + call), "}"];
                file.Edits.InsertBefore(
                    file.EndOfLine(type.Members.OfType<FieldDeclarationSyntax>().Last().SemicolonToken),
                    file.Indent(type.SpanStart, lines));
            }
        }
    }

    private static bool TryAdd(FileConversion file, BaseObjectCreationExpressionSyntax creation, ITypeSymbol? response)
    {
        bool isUnit = response is null || response.Is("Unit");
        if (VariableOf(file, creation) is not { } mock || FindPlace(creation, mock) is not { } place
            || !(isUnit || ReturnedDefault(creation, response!)))
        {
            return false;
        }

        bool isHidden = place is ConstructorDeclarationSyntax constructor
            && constructor.ParameterList.Parameters.Any(each => each.Identifier.ValueText == mock.Name);
        string name = creation.Parent is AssignmentExpressionSyntax assignment
            ? assignment.Left.ToString()
            : (isHidden ? "this." : "") + ((VariableDeclaratorSyntax)creation.Parent!.Parent!).Identifier.Text;
        string value = response is { IsReferenceType: true, NullableAnnotation: NullableAnnotation.NotAnnotated }
            ? "default!"
            : "default";
        string success = isUnit ? "Success()" : $"Success<{file.Display(response!, creation)}>({value})";
        string task = $"{file.ImportType("System.Threading.Tasks", "ValueTask", creation)}.FromResult";
        file.MockDefaults.Add((place, file.UsingCatga($"{name}.SetReturnsDefault({task}(CatgaResult.{success}));")));
        return true;
    }

    // Moq creates empty collections, tasks and tuples, and other values if DefaultValue or its provider is set.
    private static bool ReturnedDefault(SyntaxNode creation, ITypeSymbol response) =>
        response is INamedTypeSymbol { IsTupleType: false } named
        && named.Name is not ("IEnumerable" or "IQueryable" or "IAsyncEnumerable" or "Task" or "ValueTask")
        && !named.TypeArguments.Any(each => each is ITypeParameterSymbol)
        && !creation.SyntaxTree.GetRoot().DescendantTokens()
            .Any(token => token.Text is "DefaultValue" or "DefaultValueProvider" or "SetReturnsDefault");

    private static bool IsStrict(FileConversion file, BaseObjectCreationExpressionSyntax creation) =>
        creation.ArgumentList?.Arguments.Any(each =>
            file.SymbolOf(each.Expression) is { Name: "Strict", ContainingType.Name: "MockBehavior" }) == true;

    private static ISymbol? VariableOf(FileConversion file, ExpressionSyntax creation) => creation.Parent switch
    {
        EqualsValueClauseSyntax { Parent: VariableDeclaratorSyntax variable } => file.Model.GetDeclaredSymbol(variable),
        AssignmentExpressionSyntax assignment => file.SymbolOf(assignment.Left),
        _ => null,
    };

    // Returns the statement that creates the mock. For a field, returns the only constructor, or the class without one.
    private static SyntaxNode? FindPlace(SyntaxNode creation, ISymbol mock)
    {
        SyntaxNode? owner = creation.Parent is AssignmentExpressionSyntax assignment
            ? assignment.Parent
            : creation.FirstAncestorOrSelf<VariableDeclarationSyntax>()!.Parent;
        if (owner is ExpressionStatementSyntax or LocalDeclarationStatementSyntax)
            return owner.Parent is BlockSyntax ? owner : null;

        return owner?.Parent is ClassDeclarationSyntax type && mock is IFieldSymbol { IsStatic: false }
            && mock.ContainingType.InstanceConstructors is [var only]
            ? only.DeclaringSyntaxReferences is [var declared]
                ? type.Members.OfType<ConstructorDeclarationSyntax>()
                    .FirstOrDefault(each => each == declared.GetSyntax() && each.Body is not null)
                : type
            : null;
    }
}
