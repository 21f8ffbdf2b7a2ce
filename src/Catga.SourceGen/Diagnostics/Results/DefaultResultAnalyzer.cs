using Catga.SourceGen.Reading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA015: the default of a result is a failure, and not the default of its response.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class DefaultResultAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.DefaultResult,
        "A handler returns a result that was never set",
        "This is a failed result (catga.uninitialized), not default({0}). Return a value of this type.",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "In MediatR, 'return default;' returns false, zero or null. Here, the caller gets an error.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.DefaultResult + ".md");

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols)
    {
        if (TestProject.IsTestProject(context.Options))
            return;

        context.RegisterOperationAction(
            operation =>
            {
                if (operation.ContainingSymbol is not IMethodSymbol { Name: "HandleAsync" } method
                    || !(symbols.RequestHandlersOf(method.ContainingType).Any()
                        || symbols.IsBehavior(method.ContainingType))
                    || IsInsideFunction(operation.Operation))
                {
                    return;
                }

                IOperation? returned = ((IReturnOperation)operation.Operation).ReturnedValue;
                foreach (IOperation result in DefaultsIn(returned, symbols))
                {
                    string response = ResponseOf(result.Type, symbols)!
                        .ToDisplayString(SymbolDisplayFormat.CSharpShortErrorMessageFormat);
                    operation.ReportDiagnostic(Diagnostic.Create(Rule, result.Syntax.GetLocation(), response));
                }
            },
            OperationKind.Return);
    }

    private static bool IsInsideFunction(IOperation operation)
    {
        for (IOperation? each = operation.Parent; each is not null; each = each.Parent)
        {
            if (each is IAnonymousFunctionOperation or ILocalFunctionOperation)
                return true;
        }

        return false;
    }

    // The returned expression can choose between results, and a method that is not async wraps its result.
    private static IEnumerable<IOperation> DefaultsIn(IOperation? value, KnownSymbols symbols) => value switch
    {
        IDefaultValueOperation or IObjectCreationOperation { Arguments.IsEmpty: true } =>
            ResponseOf(value.Type, symbols) is null ? [] : [value],
        IObjectCreationOperation { Arguments.Length: 1 } creation => DefaultsIn(creation.Arguments[0].Value, symbols),
        IInvocationOperation { TargetMethod.Name: "FromResult", Arguments.Length: 1 } wrapping =>
            DefaultsIn(wrapping.Arguments[0].Value, symbols),
        IConversionOperation { OperatorMethod: null } conversion => DefaultsIn(conversion.Operand, symbols),
        IConditionalOperation choice =>
            DefaultsIn(choice.WhenTrue, symbols).Concat(DefaultsIn(choice.WhenFalse, symbols)),
        ISwitchExpressionOperation choice => choice.Arms.SelectMany(arm => DefaultsIn(arm.Value, symbols)),
        _ => [],
    };

    // The type of the response if the type is a result or a task with a result; otherwise null.
    private static ITypeSymbol? ResponseOf(ITypeSymbol? type, KnownSymbols symbols) => type switch
    {
        INamedTypeSymbol named when SymbolEqualityComparer.Default.Equals(named.OriginalDefinition, symbols.Result) =>
            named.TypeArguments[0],
        INamedTypeSymbol named when named.Is("System.Threading.Tasks.ValueTask`1") =>
            ResponseOf(named.TypeArguments[0], symbols),
        _ => null,
    };
}
