using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA007: a message must have one kind and one response type.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class AmbiguousMessageAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.AmbiguousMessage,
        "A message has more than one kind or response type",
        "'{0}' implements {1}. A message must have one kind and one response type, so write a type for each.",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "The type of the variable that holds the message would decide which handler runs.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.AmbiguousMessage + ".md");

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols) =>
        context.RegisterSymbolAction(
            symbol =>
            {
                INamedTypeSymbol type = (INamedTypeSymbol)symbol.Symbol;
                string[] kinds = IsConcrete(type) ? KindsOf(type, symbols) : [];
                if (kinds.Length > 1 && !IsReportedAtBase(type, symbols))
                {
                    symbol.ReportDiagnostic(
                        Diagnostic.Create(Rule, SymbolWalk.NameOf(type), type.Name, string.Join(" and ", kinds)));
                }
            },
            SymbolKind.NamedType);

    private static string[] KindsOf(INamedTypeSymbol type, KnownSymbols symbols) =>
    [
        .. symbols.RequestsOf(type)
            .Concat(KnownSymbols.ImplementationsOf(type, symbols.Notification))
            .Select(kind => kind.ToDisplayString(SymbolDisplayFormat.CSharpShortErrorMessageFormat))
            .OrderBy(kind => kind, StringComparer.Ordinal),
    ];

    private static bool IsReportedAtBase(INamedTypeSymbol type, KnownSymbols symbols) =>
        type.BaseType is { } parent && IsConcrete(parent) && KindsOf(parent, symbols).Length > 1;

    private static bool IsConcrete(INamedTypeSymbol type) =>
        type is { TypeKind: TypeKind.Class or TypeKind.Struct, IsAbstract: false };
}
