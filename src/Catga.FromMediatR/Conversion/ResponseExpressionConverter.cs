namespace Catga.FromMediatR.Conversion;

/// <summary>Turns the response of a handler or a mock into a result.</summary>
internal static class ResponseExpressionConverter
{
    /// <summary>Wraps a value, unless C# converts it to the same successful result by itself.</summary>
    /// <remarks><c>default</c> would be a failure, and C# does not chain two user-defined conversions.</remarks>
    internal static void ToResult(
        FileConversion file, ExpressionSyntax value, ITypeSymbol response, bool isForced = false)
    {
        ExpressionSyntax core = Unwrap(value);
        if (core is ThrowExpressionSyntax)
            return;

        ITypeSymbol? type = file.Model.GetTypeInfo(core).Type;
        string name = file.Display(response, value);
        if (type is IDynamicTypeSymbol)
        {
            (string open, string close) = value is CastExpressionSyntax || IsPrimary(value) ? ("", "") : ("(", ")");
            file.Edits.Wrap(value, file.UsingCatga($"CatgaResult.Success(({name}){open}"), $"{close})");
        }
        else if (isForced || !IsPlain(type) || !IsPlain(response) || HasNoOwnType(core)
            || file.Model.ClassifyConversion(core, response) is not { IsImplicit: true, IsUserDefined: false })
        {
            file.Edits.Wrap(value, file.UsingCatga($"CatgaResult.Success<{name}>("), ")");
        }
    }

    /// <summary>Whether C# has an implicit conversion from a type to a result.</summary>
    internal static bool IsPlain(ITypeSymbol? type) => type is
    {
        TypeKind: not (TypeKind.Interface or TypeKind.Dynamic), SpecialType: not SpecialType.System_Object,
    };

    internal static bool IsPrimary(ExpressionSyntax expression) => expression is InvocationExpressionSyntax
        or MemberAccessExpressionSyntax or SimpleNameSyntax or ParenthesizedExpressionSyntax
        or ElementAccessExpressionSyntax;

    /// <summary>Returns the argument of <c>Task.FromResult</c>; null for any other expression.</summary>
    internal static ExpressionSyntax? ResultOf(FileConversion file, ExpressionSyntax task) =>
        task is InvocationExpressionSyntax { ArgumentList.Arguments: [var only] }
        && file.SymbolOf(task) is { Name: "FromResult", ContainingType.Name: "Task" }
            ? only.Expression
            : null;

    /// <summary>Whether an expression is <c>Task.CompletedTask</c> or <c>Unit.Task</c>.</summary>
    internal static bool IsCompleted(FileConversion file, ExpressionSyntax task) => file.SymbolOf(task) is { } symbol
        && (symbol is { Name: "CompletedTask", ContainingType.Name: "Task" } || symbol.Is("Task"));

    internal static ExpressionSyntax Unwrap(ExpressionSyntax value) => value switch
    {
        ParenthesizedExpressionSyntax inner => Unwrap(inner.Expression),
        PostfixUnaryExpressionSyntax { OperatorToken.Text: "!" } inner => Unwrap(inner.Operand),
        _ => value,
    };

    // Such an expression would take the type of the result.
    private static bool HasNoOwnType(ExpressionSyntax value) => value switch
    {
        ConditionalExpressionSyntax choice =>
            HasNoOwnType(Unwrap(choice.WhenTrue)) || HasNoOwnType(Unwrap(choice.WhenFalse)),
        LiteralExpressionSyntax literal => literal.Token.Text is "default" or "null",
        _ => value is ImplicitObjectCreationExpressionSyntax or SwitchExpressionSyntax or TupleExpressionSyntax
            or CollectionExpressionSyntax or AnonymousFunctionExpressionSyntax,
    };
}
