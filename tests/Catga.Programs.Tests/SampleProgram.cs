using System.Text;
using Catga.Releases.Tests;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;

namespace Catga.Programs.Tests;

/// <summary>A program in one file, with top-level statements.</summary>
/// <param name="Name">The path below <c>Samples</c>, without the extension.</param>
internal sealed record SampleProgram(string Name)
{
    private static readonly string Folder = Path.Combine(Release.Repository, "tests", "Catga.Programs.Tests", "Samples");

    private static readonly CSharpParseOptions Language = new CSharpParseOptions(LanguageVersion.Preview)
        .WithFeatures([new("InterceptorsNamespaces", "Catga.Generated")]);

    private static readonly MetadataReference[] Platform =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            .Where(file => !Libraries.IsOfCatga(Path.GetFileNameWithoutExtension(file)))
            .Select(file => MetadataReference.CreateFromFile(file)),
    ];

    /// <summary>The release that the program was written for; null if it needs what is not released yet.</summary>
    internal string? Commit => Name.Split('/')[0] is not "Unreleased" and var commit ? commit : null;

    /// <summary>The only package that the program references; null if it references all of them.</summary>
    internal string? Package => Comments("// Package: ").FirstOrDefault();

    /// <summary>Lists the programs. <c>CATGA_PROGRAMS</c> selects some by parts of their names, with commas.</summary>
    internal static IEnumerable<SampleProgram> FindAll()
    {
        string[] selected = (Environment.GetEnvironmentVariable("CATGA_PROGRAMS") ?? "").Split(',');
        return
            from release in Directory.GetDirectories(Folder)
            from file in Directory.GetFiles(release, "*.cs")
            let name = $"{Path.GetFileName(release)}/{Path.GetFileNameWithoutExtension(file)}"
            where selected.Any(part => name.Contains(part, StringComparison.Ordinal))
            select new SampleProgram(name);
    }

    /// <summary>Compiles the program with the libraries and the source generator of one version.</summary>
    internal byte[] Compile(Libraries libraries)
    {
        // A load context takes each name only once.
        var source = CSharpCompilation.Create(
            $"Sample{Guid.NewGuid():N}",
            [Parse("Usings"), Parse(Name), .. Comments("// Uses: ").Select(Parse)],
            [.. Platform, .. libraries.ReferencesOf(Package)],
            new(OutputKind.ConsoleApplication, nullableContextOptions: NullableContextOptions.Enable));
        CSharpGeneratorDriver
            .Create([libraries.CreateGenerator()], parseOptions: Language, optionsProvider: new BuildProperties())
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

    private static SyntaxTree Parse(string name) =>
        CSharpSyntaxTree.ParseText(File.ReadAllText(PathOf(name)), Language, PathOf(name), Encoding.UTF8);
}
