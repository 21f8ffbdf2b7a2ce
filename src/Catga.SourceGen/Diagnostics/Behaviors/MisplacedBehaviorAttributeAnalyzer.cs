using System.Collections.Immutable;
using Catga.SourceGen.Models;
using Catga.SourceGen.Reading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA009: an attribute that changes how a message is handled must be where Catga reads it.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class MisplacedBehaviorAttributeAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.MisplacedBehaviorAttribute,
        "A handler attribute has no effect here",
        "[{0}] has no effect on '{1}', because it is {2}. Put the attribute on each handler that needs it.",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Catga reads this attribute from the class that handles a message. It is not inherited.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.MisplacedBehaviorAttribute + ".md");

    private static readonly ImmutableArray<string> AttributesWithoutBehavior =
    [
        "Catga.NotTransactionalAttribute", "Catga.NotValidatedAttribute", "Catga.NotHandledOnceAttribute",
        "Catga.CommitOnCancellationAttribute", "Catga.Jobs.BackgroundAttribute", "Catga.Jobs.ScheduleAttribute",
    ];

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols) =>
        context.RegisterSymbolAction(symbol => Check(symbol, symbols), SymbolKind.NamedType);

    private static void Check(SymbolAnalysisContext context, KnownSymbols symbols)
    {
        INamedTypeSymbol type = (INamedTypeSymbol)context.Symbol;
        foreach (AttributeData attribute in HandlerAttributesOf(type))
        {
            if (ReasonFor(type, attribute, symbols) is { } reason && attribute.ApplicationSyntaxReference is { } place)
                Report(place.GetSyntax(context.CancellationToken).GetLocation(), attribute, reason);
        }

        if (type is not { IsAbstract: false, BaseType: { } parent } || !symbols.HandlersOf(type).Any()
            || type.GetAttributes().Any(each => each.AttributeClass.Is(KnownTypeNames.NotRegisteredAttribute)))
        {
            return;
        }

        foreach (INamedTypeSymbol owner in parent.SelfAndBases())
        {
            foreach (AttributeData lost in HandlerAttributesOf(owner))
            {
                if (!Has(type, lost) && !Has(type.ContainingAssembly, lost))
                    Report(SymbolWalk.NameOf(type), lost, $"not inherited from '{owner.Name}'");
            }
        }

        void Report(Location location, AttributeData attribute, string reason) => context.ReportDiagnostic(
            Diagnostic.Create(
                Rule, location, attribute.AttributeClass!.Name.Replace(nameof(Attribute), ""), type.Name, reason));
    }

    private static string? ReasonFor(INamedTypeSymbol type, AttributeData attribute, KnownSymbols symbols)
    {
        if (symbols.RequestHandlersOf(type).Any())
            return null;

        // Some other attributes apply to event handlers, and to the messages of the Mediator package.
        bool isBehavior = attribute.AttributeClass.Is(KnownTypeNames.PipelineBehaviorAttribute);
        if (symbols.HandlersOf(type).Any())
            return isBehavior ? "a notification handler, and only request handlers have behaviors" : null;

        // A behavior of the whole assembly can read its settings from the same attribute on a message.
        if (symbols.RequestsOf(type).Any() || KnownSymbols.IsOrImplements(type, symbols.Notification))
        {
            return !isBehavior && (Has(type.ContainingAssembly, attribute)
                || type.AllInterfaces.Any(each => each.ContainingNamespace.Name == "Mediator")) ? null : "a message";
        }

        return isBehavior && !type.IsAbstract && !type.SelfAndBases().Any(each => each.Is("System.Attribute"))
            ? "not a handler"
            : null;
    }

    private static IEnumerable<AttributeData> HandlerAttributesOf(INamedTypeSymbol type) =>
        type.GetAttributes().Where(attribute => attribute.AttributeClass is { } kind
            && (kind.Is(KnownTypeNames.PipelineBehaviorAttribute)
                || AttributesWithoutBehavior.Any(name => kind.Is(name))
                || kind.SelfAndBases().SelectMany(each => each.GetAttributes())
                    .Any(each => each.AttributeClass.Is(KnownTypeNames.PipelineBehaviorAttribute))));

    private static bool Has(ISymbol symbol, AttributeData attribute) =>
        symbol.GetAttributes().Any(each => SymbolEqualityComparer.Default.Equals(KindOf(each), KindOf(attribute)));

    private static INamedTypeSymbol? KindOf(AttributeData attribute) =>
        (BehaviorDeclaration.From(attribute, BehaviorSource.Handler)?.Behavior ?? attribute.AttributeClass)
            ?.OriginalDefinition;
}
