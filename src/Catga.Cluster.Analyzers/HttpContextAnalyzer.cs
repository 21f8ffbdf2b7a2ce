using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.Cluster.Analyzers;

/// <summary>CATGA103: for a forwarded handler, the HTTP context contains only the user.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class HttpContextAnalyzer() : ClassAnalyzer(Rule)
{
    private const string Accessor = "Microsoft.AspNetCore.Http.IHttpContextAccessor";

    private static readonly DiagnosticDescriptor Rule = new(
        ClusterDiagnosticIds.HttpContext,
        "A forwarded handler uses the HTTP context",
        "'{0}' runs on the leader or the owner, where the HTTP context has only the user who sent '{1}'. "
            + "Put all other data that the handler needs into the command.",
        Category,
        DiagnosticSeverity.Info,
        isEnabledByDefault: true,
        description: "The headers, route and connection stay on the node that received the HTTP request.",
        helpLinkUri: ClusterDiagnosticIds.Pages + ClusterDiagnosticIds.HttpContext + ".md");

    protected override void Analyze(SymbolAnalysisContext context, INamedTypeSymbol type, ClusterSymbols symbols)
    {
        if (symbols.ForwardedRequestsOf(type).FirstOrDefault().Request is not { } request)
            return;

        foreach (IParameterSymbol parameter in type.InstanceConstructors.SelectMany(each => each.Parameters))
        {
            if (parameter.Type.ToDisplayString() == Accessor && parameter.Locations.FirstOrDefault() is { } place)
                context.ReportDiagnostic(Diagnostic.Create(Rule, place, type.Name, request.Name));
        }
    }
}
