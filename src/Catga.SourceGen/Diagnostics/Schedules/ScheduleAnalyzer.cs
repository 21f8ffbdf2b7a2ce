using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA017: the schedule of a job must be a cron expression or an interval.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class ScheduleAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.Schedule,
        "[Schedule] has a wrong cron expression",
        "The schedule \"{0}\" is invalid: {1}",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "The application would not start with this schedule.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.Schedule + ".md");

    /// <summary>Reports each schedule in an attribute for which a function returns a message.</summary>
    internal static void Check(
        CompilationStartAnalysisContext context, DiagnosticDescriptor rule, Func<string, string?> findMistake)
    {
        if (context.Compilation.GetTypeByMetadataName("Catga.Jobs.ScheduleAttribute") is not { } attribute)
            return;

        context.RegisterSymbolAction(
            symbol =>
            {
                foreach (AttributeData data in symbol.Symbol.GetAttributes())
                {
                    if (SymbolEqualityComparer.Default.Equals(data.AttributeClass, attribute)
                        && data.ConstructorArguments.FirstOrDefault().Value is string schedule
                        && findMistake(schedule) is { } mistake)
                    {
                        SyntaxNode? syntax = data.ApplicationSyntaxReference?.GetSyntax(symbol.CancellationToken);
                        symbol.ReportDiagnostic(Diagnostic.Create(rule, syntax?.GetLocation(), schedule, mistake));
                    }
                }
            },
            SymbolKind.NamedType);
    }

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols) =>
        Check(context, Rule, CronExpressionValidator.FindMistake);
}
