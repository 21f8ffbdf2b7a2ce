using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.SourceGen.Diagnostics;

/// <summary>The base of all analyzers. They run in parallel, and only in projects that reference Catga.</summary>
internal abstract class CatgaAnalyzer(DiagnosticDescriptor rule) : DiagnosticAnalyzer
{
    /// <summary>The category of every diagnostic.</summary>
    protected const string Category = "Catga";

    public sealed override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [rule];

    /// <summary>Whether the analyzer reads generated code. Default: no.</summary>
    protected virtual GeneratedCodeAnalysisFlags GeneratedCode => GeneratedCodeAnalysisFlags.None;

    public sealed override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCode);
        context.RegisterCompilationStartAction(start =>
        {
            if (KnownSymbols.From(start.Compilation) is { } symbols)
                Start(start, symbols);
        });
    }

    /// <summary>The severity of a warning whose worst case is an error. Test doubles never fail a build.</summary>
    protected static DiagnosticSeverity SeverityOf(bool isWorstCase, AnalyzerOptions options) =>
        isWorstCase && !TestProject.IsTestProject(options) ? DiagnosticSeverity.Error : DiagnosticSeverity.Warning;

    /// <summary>Registers the actions of the analyzer. It is called only if the project references Catga.</summary>
    protected abstract void Start(CompilationStartAnalysisContext context, KnownSymbols symbols);
}
