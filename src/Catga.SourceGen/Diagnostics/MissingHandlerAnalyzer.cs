using System.Collections.Concurrent;
using Catga.SourceGen.Reading;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA001: every request must have a handler in a project that calls <c>AddCatga()</c>.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class MissingHandlerAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.MissingHandler,
        "A request has no handler",
        "'{0}' has no handler. Write a class that implements {1}, here or in a referenced project that uses Catga.",
        Category,
        DiagnosticSeverity.Error,
        isEnabledByDefault: true,
        description: "Sending this request throws a MissingHandlerException.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.MissingHandler + ".md",
        customTags: [WellKnownDiagnosticTags.CompilationEnd]);

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols)
    {
        ConcurrentBag<Location> calls = [];
        ConcurrentBag<ITypeSymbol> handledByHand = [];
        context.RegisterOperationAction(
            operation => ReadCall((IInvocationOperation)operation.Operation, symbols, calls, handledByHand),
            OperationKind.Invocation);
        context.RegisterOperationAction(
            operation => ReadHandler(((ITypeOfOperation)operation.Operation).TypeOperand, symbols, handledByHand),
            OperationKind.TypeOf);
        context.RegisterCompilationEndAction(end =>
        {
            if (calls.IsEmpty)
                return;

            Location call = SymbolWalk.First(calls);
            ExternallyHandledRequests elsewhere = ExternallyHandledRequests.From(end.Options, call);
            HashSet<ITypeSymbol> handled = HandledRequests(symbols, handledByHand);

            // The body of a request can be marked as a request too, without ever being sent.
            HashSet<ITypeSymbol> parts = new(
                handled.SelectMany(each => each.GetMembers().OfType<IPropertySymbol>()).Select(each => each.Type),
                SymbolEqualityComparer.Default);
            foreach (INamedTypeSymbol request in Requests(symbols))
            {
                if (elsewhere.Covers(request) || parts.Contains(request)
                    || request.SelfAndBases().Any(handled.Contains))
                {
                    continue;
                }

                string remedy = Remedy(request, symbols);
                end.ReportDiagnostic(Diagnostic.Create(Rule, call, request.ToDisplayString(), remedy));
            }
        });
    }

    private static void ReadCall(
        IInvocationOperation call,
        KnownSymbols symbols,
        ConcurrentBag<Location> calls,
        ConcurrentBag<ITypeSymbol> handled)
    {
        IMethodSymbol method = call.TargetMethod;
        if (AddCatgaCall.IsAddCatga(call))
            calls.Add(call.Syntax.GetLocation());
        else if (IsRegistrationByHand(method))
            handled.Add(method.TypeArguments[0]);

        // This finds registrations such as services.AddScoped<IRequestHandler<GetOrder, Order>, …>().
        foreach (ITypeSymbol argument in method.TypeArguments)
            ReadHandler(argument, symbols, handled);
    }

    private static bool IsRegistrationByHand(IMethodSymbol method) =>
        method is { Name: "AddRequestHandler" or "AddStreamRequestHandler", TypeArguments.Length: > 0 }
        && AddCatgaCall.IsOfLibrary(method);

    private static void ReadHandler(ITypeSymbol type, KnownSymbols symbols, ConcurrentBag<ITypeSymbol> handled)
    {
        if (type is INamedTypeSymbol named && symbols.IsRequestHandlerInterface(named))
            handled.Add(named.TypeArguments[0]);
    }

    private static HashSet<ITypeSymbol> HandledRequests(KnownSymbols symbols, IEnumerable<ITypeSymbol> handledByHand) =>
        new(handledByHand
                .Concat(SymbolWalk.TypesOf(symbols.Compilation.Assembly)
                    .SelectMany(type => RegisteredHandlers.RequestsHandledBy(type, symbols)))
                .Concat(RegisteredHandlers.InReferences(symbols.Compilation).Select(handled => handled.Request)),
            SymbolEqualityComparer.Default);

    private static IEnumerable<INamedTypeSymbol> Requests(KnownSymbols symbols) =>
        SymbolWalk.TypesOf(symbols.Compilation.Assembly)
            .Concat(RegisteredHandlers.ReferencingAssemblies(symbols.Compilation)
                .SelectMany(SymbolWalk.TypesOf)
                .Where(SymbolWalk.IsPublic))
            .Where(type => type is { TypeKind: TypeKind.Class or TypeKind.Struct, IsAbstract: false }
                && !type.SelfAndContainers().Any(each => each.IsGenericType)
                && symbols.RequestsOf(type).Any());

    private static string Remedy(INamedTypeSymbol request, KnownSymbols symbols)
    {
        INamedTypeSymbol answered = symbols.RequestsOf(request).First();
        string handler = SymbolEqualityComparer.Default.Equals(answered.OriginalDefinition, symbols.Request)
            ? "IRequestHandler"
            : "IStreamRequestHandler";
        string answer = answered.TypeArguments[0].ToDisplayString(SymbolDisplayFormat.CSharpShortErrorMessageFormat);
        return $"{handler}<{request.Name}, {answer}>";
    }
}
