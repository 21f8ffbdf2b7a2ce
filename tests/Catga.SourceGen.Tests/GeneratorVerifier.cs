using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Catga.SourceGen.Tests;

/// <summary>Runs the generator. Every run also checks that the result compiles and that edits are cheap.</summary>
/// <remarks>
/// Every run compiles the result with warnings as errors and with nullable reference types. It then runs again after an
/// unrelated edit, and no step must run and no output must change.
/// </remarks>
internal static class GeneratorVerifier
{
    internal static readonly CSharpParseOptions Parsing = new CSharpParseOptions(LanguageVersion.Latest)
        .WithFeatures([new("InterceptorsNamespaces", "Catga.Generated")]);

    private static readonly ImmutableArray<MetadataReference> Framework =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
            .Split(Path.PathSeparator)
            .Where(path => !Path.GetFileName(path).StartsWith("Catga.SourceGen", StringComparison.Ordinal))
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];

    internal static GeneratorTestResult Run(params string[] sources) => Run(Project(sources));

    internal static GeneratorTestResult Run(CSharpCompilation project, bool intercept = true, bool isNative = false)
    {
        GeneratorTestResult run = GeneratorTestResult.First(project, Driver(intercept, isNative));
        Assert.Empty(run.Problems());
        Assert.Empty(run.AfterEdit(WithUnrelatedEdit).WhatRanAgain());
        return run;
    }

    /// <summary>Creates a library project that other projects can reference.</summary>
    internal static CSharpCompilation Project(
        IEnumerable<string> sources, string assemblyName = "Shop", params MetadataReference[] references) =>
        CSharpCompilation.Create(
            assemblyName,
            sources.Select((source, index) => Parse(source, $"File{index}.cs")),
            [.. Framework, .. references],
            new CSharpCompilationOptions(
                OutputKind.DynamicallyLinkedLibrary,
                generalDiagnosticOption: ReportDiagnostic.Error,
                reportSuppressedDiagnostics: true,

                // As in a project with the SDK: a package can be built against an older .NET.
                specificDiagnosticOptions: [new("CS1701", ReportDiagnostic.Suppress)],
                nullableContextOptions: NullableContextOptions.Enable));

    internal static SyntaxTree Parse(string source, string path) =>
        CSharpSyntaxTree.ParseText(GlobalUsings + source, Parsing, path, System.Text.Encoding.UTF8);

    private const string GlobalUsings =
        "using System; using System.Collections.Generic; using System.Threading; using System.Threading.Tasks; using Catga;\n";

    private static GeneratorDriver Driver(bool intercept, bool isNative) => CSharpGeneratorDriver.Create(
        [new CatgaGenerator().AsSourceGenerator()],
        parseOptions: Parsing,
        optionsProvider: new MSBuildPropertyOptionsProvider(
            ("CatgaInterceptCalls", intercept ? "true" : "false"), ("PublishAot", isNative ? "true" : "")),
        driverOptions: new GeneratorDriverOptions(IncrementalGeneratorOutputKind.None, trackIncrementalGeneratorSteps: true));

    private static CSharpCompilation WithUnrelatedEdit(CSharpCompilation project) =>
        project.AddSyntaxTrees(Parse("internal static class Unrelated { internal static int Answer() => 42; }", "Unrelated.cs"));
}
