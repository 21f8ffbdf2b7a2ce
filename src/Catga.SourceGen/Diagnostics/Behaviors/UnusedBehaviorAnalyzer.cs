using Catga.SourceGen.Models;
using Catga.SourceGen.Reading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA004: a behavior must apply to a request of the handler or project that declares it.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class UnusedBehaviorAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.UnusedBehavior,
        "A behavior applies to no request",
        "'{0}' never runs here, because its interface and constraints do not match any request that {1} handles",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "The constraints of a behavior select the requests that it applies to.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.UnusedBehavior + ".md",
        customTags: [WellKnownDiagnosticTags.CompilationEnd]);

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols)
    {
        context.RegisterSymbolAction(
            symbol =>
            {
                INamedTypeSymbol type = (INamedTypeSymbol)symbol.Symbol;
                if (IsRequestHandler(type, symbols))
                    Check(type, [type], $"'{type.Name}'", symbols, symbol.ReportDiagnostic);
            },
            SymbolKind.NamedType);
        context.RegisterCompilationEndAction(end =>
        {
            IAssemblySymbol project = end.Compilation.Assembly;
            if (project.GetAttributes().Any(attribute => BehaviorsOf(attribute).Any()))
            {
                IEnumerable<INamedTypeSymbol> handlers =
                    SymbolWalk.TypesOf(project).Where(type => IsRequestHandler(type, symbols));
                Check(project, [.. handlers], "this project", symbols, end.ReportDiagnostic);
            }
        });
    }

    private static bool IsRequestHandler(INamedTypeSymbol type, KnownSymbols symbols) =>
        HandlerReader.CanBeGeneratedFor(type, symbols.Compilation) && symbols.RequestHandlersOf(type).Any();

    private static void Check(
        ISymbol declaring,
        INamedTypeSymbol[] handlers,
        string handler,
        KnownSymbols symbols,
        Action<Diagnostic> report)
    {
        foreach (AttributeData attribute in declaring.GetAttributes())
        {
            INamedTypeSymbol[] behaviors = [.. BehaviorsOf(attribute).Where(symbols.IsBehavior)];

            // An attribute can have one behavior for requests and one for streams. It is enough if one of them applies.
            if (behaviors.Length == 0 || behaviors.Any(behavior => handlers.Any(each => Fits(behavior, each, symbols))))
                continue;
            if (attribute.ApplicationSyntaxReference?.GetSyntax().GetLocation() is { } location)
                report(Diagnostic.Create(Rule, location, behaviors[0].Name, handler));
        }
    }

    private static IEnumerable<INamedTypeSymbol> BehaviorsOf(AttributeData attribute)
    {
        IEnumerable<AttributeData> carried =
            attribute.AttributeClass?.SelfAndBases().SelectMany(each => each.GetAttributes()) ?? [];
        return new[] { attribute }.Concat(carried)
            .Select(each => BehaviorDeclaration.From(each, BehaviorSource.Handler)?.Behavior)
            .OfType<INamedTypeSymbol>();
    }

    private static bool Fits(INamedTypeSymbol behavior, INamedTypeSymbol handler, KnownSymbols symbols) =>
        symbols.RequestHandlersOf(handler).Any(handled => GenericBehaviorCloser.Close(
            behavior,
            SymbolEqualityComparer.Default.Equals(handled.OriginalDefinition, symbols.RequestHandler)
                ? KnownTypeNames.PipelineBehavior
                : KnownTypeNames.StreamPipelineBehavior,
            handled.TypeArguments[0],
            handled.TypeArguments[1],
            symbols.Compilation) is not null);
}
