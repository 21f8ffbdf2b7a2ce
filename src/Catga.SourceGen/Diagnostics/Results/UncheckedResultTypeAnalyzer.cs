using Catga.SourceGen.Reading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA020: <c>GetValueOrThrow</c> returns a response that can be a failure, and nothing reads it.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class UncheckedResultTypeAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.UncheckedResultType,
        "GetValueOrThrow does not throw for a failure in a result type",
        "{0} does not throw if the {1} is a failure, and the code ignores that response. Call {2} instead, or check "
            + "the response.",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "A failure in a result type such as ErrorOr is the response of a successful CatgaResult.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.UncheckedResultType + ".md");

    private static readonly SymbolEqualityComparer Same = SymbolEqualityComparer.Default;

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols) =>
        context.RegisterOperationAction(
            operation =>
            {
                var call = (IInvocationOperation)operation.Operation;
                (IOperation? result, ITypeSymbol? response) = FindResult(call, symbols);
                if (result is null || !CanFail(response!) || !IsIgnored(call) || IsKept(result)
                    || IsOptedOut(FindRequest(result, symbols), operation.Compilation))
                {
                    return;
                }

                string name = call.TargetMethod.Name;
                operation.ReportDiagnostic(Diagnostic.Create(
                    Rule, call.Syntax.GetLocation(), name,
                    response!.ToDisplayString(SymbolDisplayFormat.CSharpShortErrorMessageFormat),
                    name.Replace("Value", "Success")));
            },
            OperationKind.Invocation);

    private static (IOperation?, ITypeSymbol?) FindResult(IInvocationOperation call, KnownSymbols symbols) =>
        call.TargetMethod switch
        {
            { Name: "GetValueOrThrow", ContainingType: var owner }
                when Same.Equals(owner.OriginalDefinition, symbols.Result) => (call.Instance, owner.TypeArguments[0]),
            { Name: "GetValueOrThrowAsync", TypeArguments: var types, ContainingType: var owner }
                when NameOf(owner) is "Catga.CatgaResultExtensions" => (call.Arguments[0].Value, types[0]),
            _ => default,
        };

    // These are the types that the library's ResultTypes folder recognizes.
    private static bool CanFail(ITypeSymbol type) => type is ITypeParameterSymbol parameter
        ? parameter.ConstraintTypes.Any(CanFail)
        : NamesOf(type).Any(name => name is "Catga.IResultType" or "ErrorOr.IErrorOr" or "Ardalis.Result.IResult"
            or "FluentResults.IResultBase" or "CSharpFunctionalExtensions.IResult")
            || CasesOf(type).Concat(type.UnionCases()).SelectMany(NamesOf).Any(name =>
                name is "Catga.IResultType" or "Catga.CatgaError" or "OneOf.Types.NotFound" or "OneOf.Types.Error");

    private static IEnumerable<ITypeSymbol> CasesOf(ITypeSymbol? type) =>
        type is not INamedTypeSymbol union ? []
        : NameOf(union) is "OneOf.OneOf" or "OneOf.OneOfBase" ? union.TypeArguments : CasesOf(union.BaseType);

    private static IEnumerable<string> NamesOf(ITypeSymbol type) => type.AllInterfaces.Append(type).Select(NameOf);

    private static string NameOf(ITypeSymbol type) => $"{type.ContainingNamespace}.{type.Name}";

    private static bool IsIgnored(IOperation value) => value.Parent switch
    {
        IExpressionStatementOperation or ISimpleAssignmentOperation { Target: IDiscardOperation } => true,
        IConversionOperation { Type: INamedTypeSymbol { Name: "Task", Arity: 0 } } => true,
        IAwaitOperation or IConditionalAccessOperation or IInvocationOperation { TargetMethod.Name: "ConfigureAwait" }
            => IsIgnored(value.Parent),
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation declared } =>
            !UsesOf(declared.Symbol, value).Any(),
        _ => false,
    };

    /// <summary>Whether other code can still read the response from the result.</summary>
    private static bool IsKept(IOperation result) => result is IMemberReferenceOperation
        || (VariableOf(result) is { } variable && UsesOf(variable, result).Any(use => use != result));

    private static ISymbol? VariableOf(IOperation operation) => operation is ILocalReferenceOperation local
        ? local.Local
        : (operation as IParameterReferenceOperation)?.Parameter;

    private static IEnumerable<IOperation> UsesOf(ISymbol variable, IOperation inside) =>
        RootOf(inside).Descendants().Where(each => Same.Equals(VariableOf(each), variable));

    private static IOperation RootOf(IOperation inside) => inside.Parent is null ? inside : RootOf(inside.Parent);

    private static ITypeSymbol? FindRequest(IOperation result, KnownSymbols symbols)
    {
        IOperation source = RootOf(result).Descendants().OfType<IVariableDeclaratorOperation>()
            .FirstOrDefault(each => Same.Equals(each.Symbol, VariableOf(result))) ?? result;
        IOperation? request = source.DescendantsAndSelf().OfType<IInvocationOperation>()
            .FirstOrDefault(call => call.TargetMethod.Name is "SendAsync"
                && KnownSymbols.IsOrImplements(call.TargetMethod.ContainingType, symbols.Sender))
            ?.Arguments.FirstOrDefault(argument => argument.Parameter?.Ordinal == 0)?.Value;
        return (request is IConversionOperation conversion ? conversion.Operand : request)?.Type;
    }

    // Each response of such a request is a success. An unknown request is assumed to belong to this project.
    private static bool IsOptedOut(ITypeSymbol? request, Compilation compilation) =>
        (request?.GetAttributes() ?? []).Concat((request?.ContainingAssembly ?? compilation.Assembly).GetAttributes())
            .FirstOrDefault(each => each.AttributeClass?.ToString() is "Catga.RecognizeResultTypeAttribute")
            ?.ConstructorArguments.FirstOrDefault().Value is false;
}
