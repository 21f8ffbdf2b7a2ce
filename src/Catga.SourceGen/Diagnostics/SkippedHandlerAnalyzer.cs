using System.Collections.Immutable;
using Catga.SourceGen.Reading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA008: reports a handler that the generator does not register, with the reason.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class SkippedHandlerAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.SkippedHandler,
        "The generator skips a handler",
        "'{0}' is not registered: {1}. If this is intended, mark it [NotRegistered].",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "A handler that AddCatga() does not register is never called, unless you register it manually.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.SkippedHandler + ".md");

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols) =>
        context.RegisterSymbolAction(symbol => Check(symbol, symbols), SymbolKind.NamedType);

    private static void Check(SymbolAnalysisContext context, KnownSymbols symbols)
    {
        INamedTypeSymbol type = (INamedTypeSymbol)context.Symbol;
        if (type is not { TypeKind: TypeKind.Class or TypeKind.Struct, IsAbstract: false }
            || symbols.HandlersOf(type).ToArray() is not { Length: > 0 } handlers
            || type.GetAttributes().Any(each => each.AttributeClass.Is(KnownTypeNames.NotRegisteredAttribute))
            || ReasonToSkip(type, handlers, symbols.Compilation) is not { } reason)
        {
            return;
        }

        ImmutableDictionary<string, string?> properties = IsHiddenByItself(type, symbols.Compilation)
            ? ImmutableDictionary<string, string?>.Empty.Add(DiagnosticProperties.IsHidden, "true")
            : ImmutableDictionary<string, string?>.Empty;

        // A request without a handler throws, but a notification is silently lost.
        DiagnosticSeverity severity = SeverityOf(!handlers.All(symbols.IsRequestHandlerInterface), context.Options);
        context.ReportDiagnostic(Diagnostic.Create(
            Rule, SymbolWalk.NameOf(type), severity, additionalLocations: null, properties, type.Name, reason));
    }

    private static string? ReasonToSkip(INamedTypeSymbol type, INamedTypeSymbol[] handlers, Compilation compilation)
    {
        if (type.TypeKind == TypeKind.Struct)
            return "a handler must be a class, not a struct";
        if (type.SelfAndContainers().Any(each => each.IsGenericType))
            return $"it is generic, so call {RegistrationOf(handlers[0])} for each of its messages";
        if (!type.CanBeNamedIn(compilation))
            return "generated code cannot access it, so make it and the types that contain it internal or public";
        if (!HandlerOrBehaviorReader.PublicConstructors(type).Any())
            return "it has no public constructor";

        ITypeSymbol? hidden = handlers
            .SelectMany(handler => handler.TypeArguments)
            .FirstOrDefault(each => each.TypeKind != TypeKind.Error && !each.CanBeNamedIn(compilation));
        return hidden is null ? null : $"generated code cannot access '{hidden.Name}', so make it internal or public";
    }

    private static string RegistrationOf(INamedTypeSymbol handler) => handler.Name switch
    {
        "IStreamRequestHandler" => "AddStreamRequestHandler",
        "INotificationHandler" => "AddNotificationHandler",
        _ => "AddRequestHandler",
    };

    private static bool IsHiddenByItself(INamedTypeSymbol type, Compilation compilation) =>
        type is { TypeKind: TypeKind.Class, IsGenericType: false }
        && !type.CanBeNamedIn(compilation)
        && (type.ContainingType?.CanBeNamedIn(compilation) ?? true);
}
