using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Catga.Cluster.Analyzers;

/// <summary>CATGA104: a handler needs a service, and the program does not call the method that registers it.</summary>
/// <remarks>
/// Without the diagnostic, the container's error mentions only the service. The analyzer reports nothing if other code
/// may register the service: in a library, in a test project, and if another project references the service's package.
/// </remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class ForgottenCallAnalyzer() : ClusterAnalyzer(Rule)
{
    private const string RegistersHandlers = "AddCatga";

    private static readonly DiagnosticDescriptor Rule = new(
        ClusterDiagnosticIds.ForgottenCall,
        "A service registration call is missing",
        "'{0}' needs {1}, but the program does not call {2}(). Add this call when you register services.",
        Category,
        DiagnosticSeverity.Warning,
        isEnabledByDefault: true,
        description: "The application cannot create the handler without the service.",
        helpLinkUri: ClusterDiagnosticIds.Pages + ClusterDiagnosticIds.ForgottenCall + ".md",
        customTags: WellKnownDiagnosticTags.CompilationEnd);

    private static readonly string[] OneCalls = ["WithDatabase", "WithReplicatedStore"];

    private static readonly RegisteringCall[] Calls =
    [
        new(["AddReplicatedStore", "WithReplicatedStore"], "Catga.Store",
            ["Catga.Store.IStoreTransaction", "Catga.Store.IStoreReader", "Catga.Store.IReplicatedStore"]),
        new(["AddCatgaCluster", "WithCluster", "UseLeader", .. OneCalls], "Catga.Cluster",
            ["Catga.Cluster.IClusterCoordinator", "Catga.Cluster.IClusterLocks", "Catga.Cluster.IClusterMembership"]),
        new(["AddJobs", "AddSchedule", .. OneCalls], "Catga.Jobs", ["Catga.Jobs.IJobScheduler"]),
    ];

    protected override void Start(CompilationStartAnalysisContext start, ClusterSymbols symbols)
    {
        if (start.Compilation.Options.OutputKind == OutputKind.DynamicallyLinkedLibrary || IsTestProject(start.Options))
            return;

        foreach (RegisteringCall call in Calls.Where(call => !IsUsedByOthers(call.Package, start.Compilation)))
            Analyze(start, call, symbols);
    }

    private static void Analyze(CompilationStartAnalysisContext start, RegisteringCall call, ClusterSymbols symbols)
    {
        ISymbol[] services = [.. call.Services.Select(start.Compilation.GetTypeByMetadataName).OfType<ISymbol>()];
        ConcurrentDictionary<string, bool> calls = new(StringComparer.Ordinal);
        ConcurrentBag<(IParameterSymbol Parameter, string Handler)> needs = [];
        start.RegisterOperationAction(
            context =>
            {
                IMethodSymbol method = ((IInvocationOperation)context.Operation).TargetMethod;
                if (method.Name == RegistersHandlers)
                    calls[RegistersHandlers] = true;
                else if (call.Methods.Contains(method.Name) || method.TypeArguments.Any(IsService))
                    calls[call.Method] = true;
            },
            OperationKind.Invocation);
        start.RegisterOperationAction(
            context =>
            {
                if (IsService(((ITypeOfOperation)context.Operation).TypeOperand))
                    calls[call.Method] = true;
            },
            OperationKind.TypeOf);
        start.RegisterSymbolAction(
            context =>
            {
                INamedTypeSymbol type = (INamedTypeSymbol)context.Symbol;
                if (type.InstanceConstructors.SelectMany(each => each.Parameters)
                        .FirstOrDefault(each => !each.IsOptional && IsService(each.Type)) is { } parameter
                    && symbols.RequestsOf(type).Any())
                {
                    needs.Add((parameter, type.Name));
                }
            },
            SymbolKind.NamedType);
        start.RegisterCompilationEndAction(context =>
        {
            if (!calls.ContainsKey(RegistersHandlers) || calls.ContainsKey(call.Method))
                return;
            foreach ((IParameterSymbol parameter, string handler) in needs)
            {
                context.ReportDiagnostic(Diagnostic.Create(
                    Rule, parameter.Locations.FirstOrDefault(), handler, parameter.Type.Name, call.Method));
            }
        });

        bool IsService(ITypeSymbol type) => services.Contains(type, SymbolEqualityComparer.Default);
    }

    // A test replaces services in many ways, so the analyzers skip test projects.
    internal static bool IsTestProject(AnalyzerOptions options) =>
        options.AnalyzerConfigOptionsProvider.GlobalOptions.TryGetValue(
            "build_property.IsTestProject", out string? isTest)
        && isTest.Equals("true", StringComparison.OrdinalIgnoreCase);

    // Another project of the application can contain the call.
    private static bool IsUsedByOthers(string package, Compilation compilation) =>
        compilation.SourceModule.ReferencedAssemblySymbols.Any(assembly =>
            assembly.Name != "Catga" && !assembly.Name.StartsWith("Catga.", StringComparison.Ordinal)
            && assembly.Modules.Any(module => module.ReferencedAssemblies.Any(
                each => each.Name == package || each.Name == "Catga.Service")));

    /// <summary>A method that registers services.</summary>
    private sealed class RegisteringCall(string[] methods, string package, string[] services)
    {
        internal string Method => Methods[0];

        /// <summary>The method, and others that call it.</summary>
        internal string[] Methods { get; } = methods;

        /// <summary>The assembly that contains the method.</summary>
        internal string Package { get; } = package;

        /// <summary>The services that handlers get in their constructors.</summary>
        internal string[] Services { get; } = services;
    }
}
