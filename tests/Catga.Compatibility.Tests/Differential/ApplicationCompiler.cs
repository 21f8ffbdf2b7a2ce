using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>Compiles the application in <c>Samples</c> for one build of Catga.</summary>
internal static class ApplicationCompiler
{
    private static readonly CSharpParseOptions Language = new CSharpParseOptions(LanguageVersion.Preview)
        .WithFeatures([new("InterceptorsNamespaces", "Catga.Generated")]);

    // The generator would register the handlers of these applications too.
    private static readonly string[] Hidden = ["OrderSystem", "TeamTasks", "Agenda", "Courier", "Depot"];

    private static readonly MetadataReference[] Platform =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(file => !CatgaAssemblies.IsOfCatga(Path.GetFileNameWithoutExtension(file)))
            .Where(file => !Hidden.Contains(Path.GetFileNameWithoutExtension(file), StringComparer.Ordinal))
            .Select(file => MetadataReference.CreateFromFile(file)),
    ];

    /// <summary>Compiles source files with the libraries and the source generator of one build.</summary>
    internal static byte[] Compile(CatgaAssemblies libraries, string[] files, string? typeSuffix = null)
    {
        // A load context can load each assembly name only once.
        var source = CSharpCompilation.Create(
            $"Sample{Guid.NewGuid():N}",
            files.Select(Parse),
            [.. Platform, .. libraries.References],
            new(OutputKind.DynamicallyLinkedLibrary, nullableContextOptions: NullableContextOptions.Enable));
        if (typeSuffix is not null)
            source = TypeRenamer.Rename(source, typeSuffix);
        CSharpGeneratorDriver
            .Create([libraries.CreateGenerator()], parseOptions: Language, optionsProvider: new StubAnalyzerConfigOptionsProvider())
            .RunGeneratorsAndUpdateCompilation(source, out Compilation complete, out _);

        using MemoryStream assembly = new();
        EmitResult result = complete.Emit(assembly, options: new(debugInformationFormat: DebugInformationFormat.Embedded));
        Assert.True(
            result.Success,
            string.Join('\n', result.Diagnostics.Where(each => each.Severity == DiagnosticSeverity.Error)));
        return assembly.ToArray();
    }

    private static SyntaxTree Parse(string file) =>
        CSharpSyntaxTree.ParseText(File.ReadAllText(file), Language, file, Encoding.UTF8);
}
