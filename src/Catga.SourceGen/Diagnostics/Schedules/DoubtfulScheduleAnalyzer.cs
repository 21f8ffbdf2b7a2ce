using Catga.Jobs.Planning;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA018: the schedule of a job should have only one meaning.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class DoubtfulScheduleAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.DoubtfulSchedule,
        "[Schedule] may not mean what you want",
        "The schedule \"{0}\" may not mean what you want: {1}",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Other schedulers interpret this expression differently.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.DoubtfulSchedule + ".md");

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols) =>
        ScheduleAnalyzer.Check(context, Rule, ScheduleDoubts.Find);
}
