using System.Text;
using Catga.TestKit.Versions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;

namespace Catga.Compatibility.Tests.Programs;

/// <summary>A program in one file, with top-level statements.</summary>
/// <param name="Name">The path below <c>Samples</c>, without the extension.</param>
internal sealed record SampleProgram(string Name)
{
    private static readonly string Folder = Path.Combine(Release.Repository, "tests", "Catga.Compatibility.Tests", "Programs", "Samples");

    private static readonly CSharpParseOptions Language = new CSharpParseOptions(LanguageVersion.Preview)
        .WithFeatures([new("InterceptorsNamespaces", "Catga.Generated")]);

    // The provider for SQL Server only serves the stand-in. Its UseHiLo would be ambiguous beside that of Npgsql.
    // The generator would register the handlers of the applications in each program.
    private static readonly string[] Hidden =
        ["Microsoft.EntityFrameworkCore.SqlServer", "OrderSystem", "TeamTasks", "Agenda", "Courier", "Depot"];

    private static readonly MetadataReference[] Platform =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(file => !CatgaAssemblies.IsOfCatga(Path.GetFileNameWithoutExtension(file)))
            .Where(file => !Hidden.Contains(Path.GetFileNameWithoutExtension(file), StringComparer.Ordinal))
            .Select(file => MetadataReference.CreateFromFile(file)),
    ];

    /// <summary>An assembly that is not installed when the program runs.</summary>
    internal string? MissingAssembly => Comments("// Without: ").FirstOrDefault();

    /// <summary>Whether a stall of a few seconds can change the result, such as by delaying a heartbeat.</summary>
    internal bool MeasuresRealTime => Comments("// Clock: real").Any();

    /// <summary>Lists the programs. <c>CATGA_PROGRAMS</c> selects some by parts of their names, with commas.</summary>
    /// <remarks><c>eng/test --all</c> shares them among several processes, with a <c>CATGA_SHARD</c> such as 2/3.</remarks>
    internal static IEnumerable<SampleProgram> FindAll()
    {
        string[] selected = (Environment.GetEnvironmentVariable("CATGA_PROGRAMS") ?? "").Split(',');
        int[] shard = Array.ConvertAll((Environment.GetEnvironmentVariable("CATGA_SHARD") ?? "1/1").Split('/'), int.Parse);
        IEnumerable<string> names =
            from subject in Directory.GetDirectories(Folder)
            from file in Directory.GetFiles(subject, "*.cs")
            let name = $"{Path.GetFileName(subject)}/{Path.GetFileNameWithoutExtension(file)}"
            where selected.Any(part => name.Contains(part, StringComparison.Ordinal))
            select name;
        return names.Order(StringComparer.Ordinal).Where((_, index) => index % shard[1] == shard[0] - 1)
            .Select(name => new SampleProgram(name));
    }

    /// <summary>Compiles the program with the source generator, which finds the handlers of this program alone.</summary>
    internal byte[] Compile() => Compile(
        CatgaAssemblies.Today, [PathOf(Name), .. Comments("// Uses: ").Select(PathOf)], OutputKind.ConsoleApplication);

    /// <summary>Compiles source files with the libraries and the source generator of one build.</summary>
    internal static byte[] Compile(CatgaAssemblies libraries, string[] files, OutputKind kind)
    {
        // A load context can load each assembly name only once.
        var source = CSharpCompilation.Create(
            $"Sample{Guid.NewGuid():N}",
            [Parse(PathOf("Usings")), .. files.Select(Parse)],
            [.. Platform, .. libraries.References],
            new(kind, nullableContextOptions: NullableContextOptions.Enable));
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

    private IEnumerable<string> Comments(string start) => File.ReadLines(PathOf(Name))
        .Where(line => line.StartsWith(start, StringComparison.Ordinal)).Select(line => line[start.Length..]);

    private static string PathOf(string name) => Path.Combine(Folder, $"{name}.cs");

    private static SyntaxTree Parse(string file) =>
        CSharpSyntaxTree.ParseText(File.ReadAllText(file), Language, file, Encoding.UTF8);
}
