using System.Collections.Immutable;
using Catga.FromMediatR.Conversion;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.FromMediatR;

/// <summary>Reports each file that the fix would change, and each place that it cannot convert.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class MoveAnalyzer : DiagnosticAnalyzer
{
    internal const string Movable = "CATGA201";

    private static readonly DiagnosticDescriptor CanMove = new(
        Movable,
        "A file uses MediatR",
        "This file uses MediatR. \"dotnet format analyzers --diagnostics CATGA201\" converts the solution.",
        "Catga.FromMediatR",
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        helpLinkUri: FileConversion.Guide);

    private static readonly DiagnosticDescriptor NeedsManualChange = new(
        "CATGA202",
        "A use of MediatR needs a manual change",
        "{0}",
        "Catga.FromMediatR",
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        helpLinkUri: FileConversion.Guide + FileConversion.Section);

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics { get; } = [CanMove, NeedsManualChange];

    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();

        // The code of Razor files is generated, so analyze generated code too.
        context.ConfigureGeneratedCodeAnalysis(
            GeneratedCodeAnalysisFlags.Analyze | GeneratedCodeAnalysisFlags.ReportDiagnostics);
        context.RegisterCompilationStartAction(static start =>
        {
            if (ProjectFacts.From(start.Compilation, new([start.Compilation], isComplete: false), []) is { } project)
                start.RegisterSemanticModelAction(file => Report(file, project));
        });
    }

    private static void Report(SemanticModelAnalysisContext context, ProjectFacts project)
    {
        SyntaxTree file = context.SemanticModel.SyntaxTree;
        if (context.IsGeneratedCode && RazorFileConverter.SourceOf(file) is null)
            return;

        FileConversion conversion = ConversionPlanner.Plan(context.SemanticModel, project, context.CancellationToken);
        if (conversion.Edits.ToChanges() is [var first, ..])
            context.ReportDiagnostic(Diagnostic.Create(CanMove, file.GetLocation(first.Span)));
        foreach ((SyntaxNode place, string advice) in conversion.ManualSteps)
            context.ReportDiagnostic(Diagnostic.Create(NeedsManualChange, place.GetLocation(), advice));
    }
}
