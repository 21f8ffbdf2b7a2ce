using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA002: a request must have only one handler.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class DuplicateHandlerAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.DuplicateHandler,
        "A request has more than one handler",
        "'{0}' is handled by {1} and by {2}. Remove one of them, or mark it [NotRegistered] and register it manually.",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Only one of several registered handlers would ever run.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.DuplicateHandler + ".md",
        customTags: [WellKnownDiagnosticTags.CompilationEnd]);

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols)
    {
        ConcurrentBag<Location> calls = [];
        context.RegisterOperationAction(
            operation =>
            {
                if (AddCatgaCall.IsAddCatga((IInvocationOperation)operation.Operation))
                    calls.Add(operation.Operation.Syntax.GetLocation());
            },
            OperationKind.Invocation);
        context.RegisterCompilationEndAction(end =>
        {
            Dictionary<ITypeSymbol, string> referenced = CheckReferences(end, calls);

            // A test project can contain its own handler for a request. The handler replaces the original one only in
            // tests that register it by hand.
            Dictionary<ITypeSymbol, string> handledBy =
                TestProject.IsTestProject(end.Options) ? new(SymbolEqualityComparer.Default) : referenced;
            foreach (INamedTypeSymbol handler in SymbolWalk.TypesOf(end.Compilation.Assembly))
            {
                foreach (ITypeSymbol request in RegisteredHandlers.RequestsHandledBy(handler, symbols))
                    Claim(request, $"'{handler.ToDisplayString()}'", SymbolWalk.NameOf(handler), handledBy, end);
            }
        });
    }

    // Two referenced projects can handle the same request. This is an error only in a project that calls AddCatga().
    private static Dictionary<ITypeSymbol, string> CheckReferences(
        CompilationAnalysisContext context, ConcurrentBag<Location> calls)
    {
        Dictionary<ITypeSymbol, string> handledBy = new(SymbolEqualityComparer.Default);
        Location? call = calls.IsEmpty ? null : SymbolWalk.First(calls);
        foreach ((ITypeSymbol request, IAssemblySymbol project) in RegisteredHandlers.InReferences(context.Compilation))
            Claim(request, $"the project '{project.Name}'", call, handledBy, context);
        return handledBy;
    }

    private static void Claim(
        ITypeSymbol request,
        string handler,
        Location? location,
        Dictionary<ITypeSymbol, string> handledBy,
        CompilationAnalysisContext context)
    {
        if (!handledBy.TryGetValue(request, out string earlier))
            handledBy.Add(request, handler);
        else if (earlier != handler && location is not null)
            context.ReportDiagnostic(Diagnostic.Create(Rule, location, request.ToDisplayString(), earlier, handler));
    }
}
