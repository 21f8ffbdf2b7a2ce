using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.Cluster.Analyzers;

/// <summary>CATGA101: it must be possible to serialize a forwarded command and its response as JSON.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class UnserializableAnalyzer() : ClassAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        ClusterDiagnosticIds.Unserializable,
        "A forwarded command cannot be serialized",
        "'{0}' is forwarded as JSON, and {1}",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "The leader does not get values that cannot be serialized, or it rejects the command.",
        helpLinkUri: ClusterDiagnosticIds.Pages + ClusterDiagnosticIds.Unserializable + ".md");

    protected override void Analyze(SymbolAnalysisContext context, INamedTypeSymbol type, ClusterSymbols symbols)
    {
        if (type.Locations.FirstOrDefault() is not { } place)
            return;

        foreach ((ITypeSymbol request, ITypeSymbol answer) in symbols.ForwardedRequestsOf(type))
        {
            foreach (ITypeSymbol message in new[] { request, answer })
            {
                if (JsonSerializabilityChecker.Explain(message) is { } why)
                    context.ReportDiagnostic(Diagnostic.Create(Rule, place, message.Name, why));
            }
        }
    }
}
