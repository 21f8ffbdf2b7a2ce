using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA009: <c>[PipelineBehavior]</c> must be where the generator uses it.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class MisplacedBehaviorAttributeAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.MisplacedBehaviorAttribute,
        "[PipelineBehavior] has no effect here",
        "[PipelineBehavior] has no effect on '{0}', because it is {1}. "
            + "Put the attribute on a request handler, on another attribute, or on the assembly.",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "The generator reads this attribute from the class that handles a request. It is not inherited.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.MisplacedBehaviorAttribute + ".md");

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols)
    {
        INamedTypeSymbol? attribute = symbols.Compilation.GetTypeByMetadataName("System.Attribute");
        context.RegisterSyntaxNodeAction(node => Check(node, attribute, symbols), SyntaxKind.Attribute);
    }

    private static void Check(SyntaxNodeAnalysisContext context, INamedTypeSymbol? attribute, KnownSymbols symbols)
    {
        SemanticModel model = context.SemanticModel;
        if (context.Node.Parent?.Parent is not TypeDeclarationSyntax declaration
            || !BehaviorAttributeSyntax.IsPipelineBehavior(context, symbols)
            || model.GetDeclaredSymbol(declaration, context.CancellationToken) is not INamedTypeSymbol type
            || model.Compilation.ClassifyCommonConversion(type, attribute!).IsImplicit)
        {
            return;
        }

        if (ReasonFor(type, symbols) is { } reason)
            context.ReportDiagnostic(Diagnostic.Create(Rule, context.Node.GetLocation(), type.Name, reason));
    }

    private static string? ReasonFor(INamedTypeSymbol type, KnownSymbols symbols)
    {
        if (symbols.RequestHandlersOf(type).Any())
            return type.IsAbstract ? "an abstract class, and the attribute is not inherited" : null;
        if (KnownSymbols.ImplementationsOf(type, symbols.NotificationHandler).Any())
            return "a notification handler, and notifications have no behaviors";
        return symbols.RequestsOf(type).Any() ? "a message" : "not a handler";
    }
}
