using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.Cluster.Analyzers;

/// <summary>CATGA105: a forwarded handler must not rely on a value that only a local command has.</summary>
/// <remarks>
/// It looks at what the handler does, and not at the declaration of the command. A command can have internal members
/// and members of the type object for good reasons.
/// </remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class LostValueAnalyzer() : ClusterAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        ClusterDiagnosticIds.LostValue,
        "A forwarded handler reads a value that is not forwarded",
        "When a follower forwards the command, {0}",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "The handler gets the value only if the command is sent on the leader.",
        helpLinkUri: ClusterDiagnosticIds.Pages + ClusterDiagnosticIds.LostValue + ".md");

    protected override void Start(CompilationStartAnalysisContext start, ClusterSymbols symbols) =>
        start.RegisterSymbolStartAction(type => Analyze(type, symbols), SymbolKind.NamedType);

    private static void Analyze(SymbolStartAnalysisContext context, ClusterSymbols symbols)
    {
        var handler = (INamedTypeSymbol)context.Symbol;
        if (handler.TypeKind != TypeKind.Class)
            return;
        ITypeSymbol[] requests = [.. symbols.ForwardedRequestsOf(handler).Select(each => each.Request)];
        if (requests.Length == 0)
            return;

        RequestUsageCollector uses = new(requests);
        context.RegisterOperationBlockAction(block => uses.Add(block.OperationBlocks));
        context.RegisterSymbolEndAction(end =>
        {
            foreach ((Location place, string problem) in uses.FindLost())
                end.ReportDiagnostic(Diagnostic.Create(Rule, place, problem));
        });
    }
}
