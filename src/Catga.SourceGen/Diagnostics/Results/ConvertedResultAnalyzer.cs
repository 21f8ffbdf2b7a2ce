using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA013: a result must not be used where its value was meant.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class ConvertedResultAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.ConvertedResult,
        "A result is used like a value",
        "This expression is the whole CatgaResult, not its value, even if the request failed. Check the result, or "
            + "call GetValueOrThrow().",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "A parameter of type object also accepts a result, so the mistake goes unnoticed.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.ConvertedResult + ".md");

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols)
    {
        context.RegisterOperationAction(
            operation => CheckArgument(operation, (IArgumentOperation)operation.Operation, symbols),
            OperationKind.Argument);
        context.RegisterOperationAction(
            operation => CheckText(operation, ((IInterpolationOperation)operation.Operation).Expression, symbols),
            OperationKind.Interpolation);
        context.RegisterOperationAction(
            operation =>
            {
                IBinaryOperation sum = (IBinaryOperation)operation.Operation;
                if (sum is { OperatorKind: BinaryOperatorKind.Add, Type.SpecialType: SpecialType.System_String })
                {
                    CheckText(operation, sum.LeftOperand, symbols);
                    CheckText(operation, sum.RightOperand, symbols);
                }
            },
            OperationKind.Binary);
    }

    private static void CheckArgument(
        OperationAnalysisContext context, IArgumentOperation argument, KnownSymbols symbols)
    {
        if (ResultIn(argument.Value, symbols) is not { } result || argument.Parameter is not { } parameter)
            return;

        // Ok(result), View(result), Json(result), TypedResults.Ok(result) and similar methods send it to a client.
        ITypeSymbol type = parameter.OriginalDefinition.Type;
        bool isSent = parameter.ContainingSymbol.ContainingNamespace.ToDisplayString()
            .StartsWith("Microsoft.AspNetCore.", StringComparison.Ordinal)
            && (type is ITypeParameterSymbol || type.SpecialType == SpecialType.System_Object);
        if (isSent || (result is IAwaitOperation && type.SpecialType == SpecialType.System_Object))
            context.ReportDiagnostic(Diagnostic.Create(Rule, result.Syntax.GetLocation()));
    }

    // A variable that contains a result may be part of a text on purpose, for example in a log.
    private static void CheckText(OperationAnalysisContext context, IOperation part, KnownSymbols symbols)
    {
        if (ResultIn(part, symbols) is IAwaitOperation result)
            context.ReportDiagnostic(Diagnostic.Create(Rule, result.Syntax.GetLocation()));
    }

    private static IOperation? ResultIn(IOperation used, KnownSymbols symbols)
    {
        while (used is IConversionOperation conversion)
            used = conversion.Operand;
        return SymbolEqualityComparer.Default.Equals(used.Type?.OriginalDefinition, symbols.Result) ? used : null;
    }
}
