using Catga.SourceGen.Reading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA010: <c>[PipelineBehavior]</c> must name a class that can be used as a behavior.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class InvalidBehaviorAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.InvalidBehavior,
        "The type is not a valid behavior",
        "'{0}' cannot be used as a behavior: {1}",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Generated code must be able to access the class, and the container must be able to create it.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.InvalidBehavior + ".md");

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols) =>
        context.RegisterSyntaxNodeAction(
            node =>
            {
                if (BehaviorAttributeSyntax.TypeOf((AttributeSyntax)node.Node) is { } written
                    && BehaviorAttributeSyntax.IsPipelineBehavior(node, symbols)
                    && node.SemanticModel.GetTypeInfo(written, node.CancellationToken).Type is { } type
                    && ReasonFor(type, symbols) is { } reason)
                {
                    node.ReportDiagnostic(Diagnostic.Create(
                        Rule, written.GetLocation(), type.OriginalDefinition.Name, reason));
                }
            },
            SyntaxKind.Attribute);

    private static string? ReasonFor(ITypeSymbol type, KnownSymbols symbols)
    {
        if (type.TypeKind == TypeKind.Error)
            return null;
        if (type is not INamedTypeSymbol { TypeKind: TypeKind.Class, OriginalDefinition: { } behavior })
            return "it is not a class";
        if (!symbols.IsBehavior(behavior))
            return "it implements neither IPipelineBehavior<,> nor IStreamPipelineBehavior<,>";
        if (behavior.IsAbstract)
            return "it is abstract, so use a class that derives from it";
        if (!CanBeNamed(behavior, symbols.Compilation))
            return "generated code cannot access it, so make it and the types that contain it internal or public";
        return HandlerOrBehaviorReader.PublicConstructors(behavior).Any() ? null : "it has no public constructor";
    }

    private static bool CanBeNamed(INamedTypeSymbol behavior, Compilation compilation) =>
        behavior.SelfAndContainers().All(each =>
            !each.IsFileLocal && compilation.IsSymbolAccessibleWithin(each, compilation.Assembly));
}
