using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA006: the result of sending, enqueuing or scheduling must be used or explicitly discarded.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class IgnoredResultAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.IgnoredResult,
        "The result of a request is ignored",
        "The result of {0} is ignored, so a failure goes unnoticed. Check the result, or write '_ = await …' if it "
            + "does not matter.",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "A handler rejects a request by returning a failed result, not by throwing an exception.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.IgnoredResult + ".md");

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols) =>
        context.RegisterOperationAction(
            operation =>
            {
                IOperation ignored = ((IExpressionStatementOperation)operation.Operation).Operation;
                if (FindSend(ignored, symbols) is { TargetMethod.Name: var name } call
                    && !IsExpected(call) && !IsLambdaThatAwaits(ignored) && !IsInsideMockCall(ignored))
                {
                    operation.ReportDiagnostic(Diagnostic.Create(Rule, ignored.Syntax.GetLocation(), name));
                }
            },
            OperationKind.ExpressionStatement);

    // The call can be inside other calls: await x.SendAsync(…).ConfigureAwait(false), x?.SendAsync(…),
    // x.SendAsync(…).AsTask().Wait().
    private static IInvocationOperation? FindSend(IOperation? operation, KnownSymbols symbols) => operation switch
    {
        IAwaitOperation awaiting => FindSend(awaiting.Operation, symbols),
        IConditionalAccessOperation conditional => FindSend(conditional.WhenNotNull, symbols),
        IConversionOperation conversion => FindSend(conversion.Operand, symbols),
        IInvocationOperation { TargetMethod.Name: "SendAsync" } call
            when KnownSymbols.IsOrImplements(call.TargetMethod.ContainingType, symbols.Sender) => call,
        IInvocationOperation { TargetMethod.Name: "EnqueueAsync" or "SendAtAsync" } call
            when KnownSymbols.IsOrImplements(call.TargetMethod.ContainingType, symbols.Scheduler) => call,
        IInvocationOperation
        {
            TargetMethod.Name: "ConfigureAwait" or "AsTask" or "Preserve" or "Wait" or "GetAwaiter" or "GetResult",
        } wrapper => FindSend(wrapper.Instance, symbols),
        _ => null,
    };

    // The type of the delegate decides whether a lambda such as () => await … returns the result or discards it.
    private static bool IsLambdaThatAwaits(IOperation ignored) =>
        ignored is IAwaitOperation && ignored.Syntax.Parent is LambdaExpressionSyntax;

    // mediator.Received().SendAsync(…) checks that the call was made, and nothing is sent.
    private static bool IsExpected(IInvocationOperation call) =>
        call.Instance is IInvocationOperation { TargetMethod: var receiver } && IsOfMockingLibrary(receiver);

    // A call in Received.InOrder(() => …) or When(x => …) describes an expected call, and nothing is sent.
    private static bool IsInsideMockCall(IOperation ignored)
    {
        for (IOperation? each = ignored.Parent; each is not null; each = each.Parent)
        {
            if (each is IInvocationOperation call && IsOfMockingLibrary(call.TargetMethod))
                return true;
        }

        return false;
    }

    private static bool IsOfMockingLibrary(IMethodSymbol method)
    {
        INamespaceSymbol? root = method.ContainingNamespace;
        while (root is { ContainingNamespace.IsGlobalNamespace: false })
            root = root.ContainingNamespace;
        return root?.Name is "FakeItEasy" or "Moq" or "NSubstitute";
    }
}
