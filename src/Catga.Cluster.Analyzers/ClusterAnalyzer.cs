using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.Cluster.Analyzers;

/// <summary>
/// The base class of the cluster analyzers. They run in parallel, skip generated code, and do nothing in a project that
/// does not reference the cluster package.
/// </summary>
internal abstract class ClusterAnalyzer(DiagnosticDescriptor rule) : DiagnosticAnalyzer
{
    /// <summary>The category of every diagnostic.</summary>
    protected const string Category = "Catga.Cluster";

    public sealed override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [rule];

    public sealed override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterCompilationStartAction(start =>
        {
            if (ClusterSymbols.From(start.Compilation) is { } symbols)
                Start(start, symbols);
        });
    }

    /// <summary>Registers the actions of the analyzer.</summary>
    protected abstract void Start(CompilationStartAnalysisContext start, ClusterSymbols symbols);
}
