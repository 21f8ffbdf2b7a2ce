using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Catga.SourceGen.Diagnostics;

/// <summary>CATGA016: a program with handlers builds its services, but has not called <c>AddCatga()</c>.</summary>
/// <remarks>Without the diagnostic, the program ends with a message about a missing <c>IMediator</c>.</remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class ForgottenAddCatgaAnalyzer() : CatgaAnalyzer(Rule)
{
    private static readonly DiagnosticDescriptor Rule = new(
        DiagnosticIds.ForgottenAddCatga,
        "The program does not call AddCatga()",
        "The handler '{0}' is not registered, because the program does not call AddCatga(). Add this call where you "
            + "register the services.",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "AddCatga() registers the mediator and all handlers of the project.",
        helpLinkUri: DiagnosticIds.Pages + DiagnosticIds.ForgottenAddCatga + ".md",
        customTags: [WellKnownDiagnosticTags.CompilationEnd]);

    protected override void Start(CompilationStartAnalysisContext context, KnownSymbols symbols) =>
        OnProgramWithoutRegistration(context, (end, build) =>
        {
            if (FirstHandler(symbols) is { } handler)
                end.ReportDiagnostic(Diagnostic.Create(Rule, build, handler.Name));
        });

    /// <summary>Calls an action if the project builds its services, but registers no handlers.</summary>
    internal static void OnProgramWithoutRegistration(
        CompilationStartAnalysisContext context, Action<CompilationAnalysisContext, Location> action)
    {
        if (TestProject.IsTestProject(context.Options))
            return;

        ConcurrentBag<Location> builds = [];
        ConcurrentBag<string> registrations = [];
        context.RegisterOperationAction(
            operation =>
            {
                IInvocationOperation call = (IInvocationOperation)operation.Operation;
                if (BuildsServices(call.TargetMethod))
                    builds.Add(call.Syntax.GetLocation());
                else if (RegistersHandlers(call))
                    registrations.Add(call.TargetMethod.Name);
            },
            OperationKind.Invocation);
        context.RegisterCompilationEndAction(end =>
        {
            if (!builds.IsEmpty && registrations.IsEmpty)
                action(end, SymbolWalk.First(builds));
        });
    }

    private static bool BuildsServices(IMethodSymbol method) =>
        method.Name == "BuildServiceProvider"
        || (method.Name == "Build" && method.ContainingType.Name
            is "WebApplicationBuilder" or "HostApplicationBuilder" or "IHostBuilder" or "HostBuilder");

    // Handlers can also be registered one by one, or under the interfaces of the library.
    private static bool RegistersHandlers(IInvocationOperation call) =>
        AddCatgaCall.IsOfLibrary(call.TargetMethod)
        && call.TargetMethod.Name is "AddCatga" or "AddCatgaModule" or "AddRequestHandler" or "AddStreamRequestHandler"
            or "AddNotificationHandler";

    internal static INamedTypeSymbol? FirstHandler(KnownSymbols symbols) =>
        SymbolWalk.TypesOf(symbols.Compilation.Assembly)
            .FirstOrDefault(type => RegisteredHandlers.RequestsHandledBy(type, symbols).Any());
}
