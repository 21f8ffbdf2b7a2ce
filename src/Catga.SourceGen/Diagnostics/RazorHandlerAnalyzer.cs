using Catga.SourceGen.Reading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA021: reports a handler that is a Blazor component, or that a Razor file declares.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class RazorHandlerAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.RazorHandler,
        "A handler is a component or is declared in a Razor file",
        "'{0}' {1}. If this is intended, mark it [NotRegistered].",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "The generator cannot read Razor pages, and the container does not hold rendered components.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.RazorHandler + ".md");

    protected override GeneratedCodeAnalysisFlags GeneratedCode =>
        GeneratedCodeAnalysisFlags.Analyze | GeneratedCodeAnalysisFlags.ReportDiagnostics;

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols) =>
        context.RegisterSymbolAction(symbol => Check(symbol, symbols), SymbolKind.NamedType);

    private static void Check(SymbolAnalysisContext context, KnownSymbols symbols)
    {
        INamedTypeSymbol type = (INamedTypeSymbol)context.Symbol;
        if (type is not { TypeKind: TypeKind.Class, IsAbstract: false } || !symbols.HandlersOf(type).Any()
            || type.GetAttributes().Any(each => each.AttributeClass.Is(KnownTypeNames.NotRegisteredAttribute)))
        {
            return;
        }

        TypeDeclarationSyntax[] parts =
        [
            .. type.DeclaringSyntaxReferences.Select(part => part.GetSyntax(context.CancellationToken))
                .OfType<TypeDeclarationSyntax>(),
        ];
        string? problem = type.ImplementationsOf("Microsoft.AspNetCore.Components.IComponent").Any()
            ? "is a component, so its rendered instances receive no messages. Handle them in a separate singleton "
                + "class, and subscribe to its event in the component"
            : Array.TrueForAll(parts, part => IsRazor(part.SyntaxTree))
                ? "is declared in a Razor file, so AddCatga() does not register it. Move it to a .cs file"
                : null;
        if (problem is null)
            return;

        // The Razor compiler maps the base types of a component to their directives, but not its name.
        Location place = parts.SelectMany(part => part.BaseList?.Types ?? [])
            .Select(each => each.GetLocation()).LastOrDefault(each => each.GetMappedLineSpan().HasMappedPath)
            ?? SymbolWalk.NameOf(type);
        context.ReportDiagnostic(Diagnostic.Create(Rule, place, type.Name, problem));
    }

    private static bool IsRazor(SyntaxTree file) =>
        file.GetRoot().GetFirstDirective() is PragmaChecksumDirectiveTriviaSyntax checksum
        && Path.GetExtension(checksum.File.ValueText) is ".razor" or ".cshtml";
}
