using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA019: a cast to <c>dynamic</c> hides that a value needs two conversions to become a result.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class DynamicResultAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.DynamicResult,
        "A dynamic value cannot be converted to a result",
        "This conversion fails at run time, unless the value has the type {0}. Write ({0})(dynamic) instead.",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "With MediatR, the value was converted to the response. A result needs a second conversion.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.DynamicResult + ".md");

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols) =>
        context.RegisterOperationAction(
            operation =>
            {
                if (operation.Operation is not IConversionOperation
                    {
                        Type: INamedTypeSymbol result,
                        Operand: IConversionOperation { Type.TypeKind: TypeKind.Dynamic, Operand.Type: { } value } cast,
                    }
                    || !SymbolEqualityComparer.Default.Equals(result.OriginalDefinition, symbols.Result)
                    || value.TypeKind == TypeKind.Dynamic
                    || operation.Compilation.ClassifyCommonConversion(value, result).Exists)
                {
                    return;
                }

                string response =
                    result.TypeArguments[0].ToDisplayString(SymbolDisplayFormat.CSharpShortErrorMessageFormat);
                operation.ReportDiagnostic(Diagnostic.Create(Rule, cast.Syntax.GetLocation(), response));
            },
            OperationKind.Conversion);
}
