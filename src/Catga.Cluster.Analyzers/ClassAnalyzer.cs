using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.Cluster.Analyzers;

/// <summary>A cluster analyzer that examines each class separately.</summary>
internal abstract class ClassAnalyzer(DiagnosticDescriptor rule) : ClusterAnalyzer(rule)
{
    protected sealed override void Start(CompilationStartAnalysisContext start, ClusterSymbols symbols) =>
        start.RegisterSymbolAction(
            symbol =>
            {
                if (symbol.Symbol is INamedTypeSymbol { TypeKind: TypeKind.Class } type)
                    Analyze(symbol, type, symbols);
            },
            SymbolKind.NamedType);

    protected abstract void Analyze(SymbolAnalysisContext context, INamedTypeSymbol type, ClusterSymbols symbols);
}
