using System.Globalization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Catga.Cluster.Tests.Analyzers;

/// <summary>Runs the cluster analyzers on source code.</summary>
internal static class ClusterAnalyzerRunner
{
    private const string Usings = """
        global using System;
        global using System.Collections.Generic;
        global using System.IO;
        global using System.Threading;
        global using System.Threading.Tasks;
        global using Catga;
        global using Catga.Cluster;
        global using Microsoft.AspNetCore.Builder;
        global using Microsoft.AspNetCore.Http;
        global using Microsoft.Extensions.DependencyInjection;

        // The source generator writes this method.
        internal static class Generated
        {
            internal static IServiceCollection AddCatga(this IServiceCollection services) => services;
        }
        """;

    private static readonly CSharpParseOptions Parsing = new(LanguageVersion.Preview);

    /// <summary>All assemblies of this test project. Reading them is expensive, so all compilations share them.</summary>
    internal static IReadOnlyList<MetadataReference> References { get; } =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
            .Split(Path.PathSeparator)
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];

    internal static IReadOnlyList<DiagnosticAnalyzer> All { get; } =
    [
        .. typeof(Catga.Cluster.Analyzers.ClusterAnalyzer).Assembly.GetTypes()
            .Where(type => type.IsDefined(typeof(DiagnosticAnalyzerAttribute), inherit: false))
            .Select(type => (DiagnosticAnalyzer)Activator.CreateInstance(type)!),
    ];

    internal static IEnumerable<DiagnosticDescriptor> Rules =>
        All.SelectMany(analyzer => analyzer.SupportedDiagnostics).OrderBy(rule => rule.Id, StringComparer.Ordinal);

    /// <summary>Returns the diagnostics, each as "id: message", in source order.</summary>
    internal static async Task<string[]> SayAboutAsync(string source)
    {
        SyntaxTree shop = CSharpSyntaxTree.ParseText(source, Parsing, "Shop.cs");
        bool isProgram = shop.GetCompilationUnitRoot().Members.Any(member => member is GlobalStatementSyntax);
        CSharpCompilation compilation = CSharpCompilation.Create(
            "Shop",
            [shop, CSharpSyntaxTree.ParseText(Usings, Parsing, "Usings.cs")],
            References,
            new CSharpCompilationOptions(
                isProgram ? OutputKind.ConsoleApplication : OutputKind.DynamicallyLinkedLibrary,
                nullableContextOptions: NullableContextOptions.Enable));
        Assert.Empty(compilation.GetDiagnostics().Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error));

        IEnumerable<Diagnostic> said = await compilation.WithAnalyzers([.. All])
            .GetAnalyzerDiagnosticsAsync(TestContext.Current.CancellationToken);
        return
        [
            .. said.OrderBy(each => each.Location.SourceSpan.Start).Select(each => $"{each.Id}: {each.GetMessage(CultureInfo.InvariantCulture)}"),
        ];
    }
}
