using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.Cluster.Analyzers;

/// <summary>CATGA102: <c>[LeaderOnly]</c> and <c>[ForwardToLeader]</c> must be where they have an effect.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class MisplacedAttributeAnalyzer() : ClassAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        ClusterDiagnosticIds.MisplacedAttribute,
        "[LeaderOnly] or [ForwardToLeader] has no effect here",
        "'{0}' {1}, so this attribute has no effect: {2}",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "These attributes add a behavior, which streams and open generic handlers cannot have.",
        helpLinkUri: ClusterDiagnosticIds.Pages + ClusterDiagnosticIds.MisplacedAttribute + ".md");

    protected override void Analyze(SymbolAnalysisContext context, INamedTypeSymbol type, ClusterSymbols symbols)
    {
        foreach (AttributeData attribute in symbols.LeaderAttributesOf(type))
        {
            (string What, string Remedy)? problem = type switch
            {
                _ when ClusterSymbols.IsMediatorMessage(type) => null,
                { IsGenericType: true } => (
                    "is an open generic handler",
                    "register it with concrete types, and add AddLeaderOnlyBehavior or AddForwardToLeaderBehavior"),
                _ when symbols.RequestsOf(type).Any() || ClusterSymbols.HandlesEvents(type) => null,
                _ when symbols.HandlesStreams(type) => (
                    "handles a stream", "use a request that returns a page, or remove the attribute"),
                _ when ClusterSymbols.MediatorMessagesOf(type).Any() => (
                    "is a handler of the Mediator package", "put the attribute on the message"),
                _ => ("handles no request", "put the attribute on a request handler, or on a message of Mediator"),
            };
            if (problem is not { } reason || attribute.ApplicationSyntaxReference is not { } place)
                continue;
            context.ReportDiagnostic(Diagnostic.Create(
                Rule, place.GetSyntax(context.CancellationToken).GetLocation(), type.Name, reason.What, reason.Remedy));
        }
    }
}
