using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.Loader;
using System.Xml.Linq;
using Catga.TestKit.Versions;
using Microsoft.CodeAnalysis;

namespace Catga.Compatibility.Tests.Programs;

/// <summary>The libraries of one version of Catga.</summary>
/// <param name="root">The folder with the sources of that version, in which they were built.</param>
/// <param name="configuration">The configuration of that build.</param>
internal sealed class CatgaAssemblies(string root, string configuration = "Release")
{
    private static readonly ConcurrentDictionary<Release, Task<CatgaAssemblies>> Released = new();

    private readonly ConcurrentDictionary<string, LoadContext> _contexts = new(StringComparer.Ordinal);

    /// <summary>Today's libraries. <c>CATGA_LIBRARIES</c> names another built clone to take their place.</summary>
    internal static CatgaAssemblies Today { get; } = Environment.GetEnvironmentVariable("CATGA_LIBRARIES") is { } clone
        ? new(Path.GetFullPath(clone))
        : new(Release.Repository, new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name);

    internal string Root => root;

    internal static bool IsOfCatga(string assembly) =>
        assembly.StartsWith("Catga", StringComparison.Ordinal)
        && !assembly.EndsWith(".Tests", StringComparison.Ordinal) && assembly != "Catga.TestKit";

    internal static Task<CatgaAssemblies> BuildAsync(Release release) => Released.GetOrAdd(
        release, static async each => new(Path.GetFullPath("../../../..", await each.BuildAsync())));

    internal IEnumerable<MetadataReference> ReferencesOf(string? package) => ContextOf(package).References;

    internal ISourceGenerator CreateGenerator()
    {
        Assembly assembly = Assembly.LoadFile(PathOf("Catga.SourceGen", "netstandard2.0"));
        return ((IIncrementalGenerator)assembly.CreateInstance("Catga.SourceGen.CatgaGenerator")!).AsSourceGenerator();
    }

    /// <summary>Loads a program beside a package and its dependencies, or beside all packages.</summary>
    internal Assembly Load(byte[] program, string? package)
    {
        using MemoryStream stream = new(program);
        return ContextOf(package).LoadFromStream(stream);
    }

    private LoadContext ContextOf(string? package) => _contexts.GetOrAdd(
        package ?? "*",
        static (pattern, self) => new(
            Directory.GetDirectories(Path.Combine(self.Root, "src"), pattern)
                .SelectMany(folder => self.WithDependencies(Path.GetFileName(folder)))
                .Distinct(StringComparer.Ordinal)
                .Where(name => File.Exists(self.PathOf(name)))
                .ToDictionary(name => name, name => self.PathOf(name), StringComparer.Ordinal),
            hasNpgsql: pattern == "*"),
        this);

    // The dependencies of a package are the references of its project.
    private IEnumerable<string> WithDependencies(string package) =>
        XDocument.Load(Path.Combine(root, "src", package, $"{package}.csproj")).Descendants("ProjectReference")
            .Where(reference => reference.Attribute("ReferenceOutputAssembly") is null)
            .SelectMany(reference => WithDependencies(Path.GetFileNameWithoutExtension(reference.Attribute("Include")!.Value)))
            .Prepend(package);

    private string PathOf(string name, string framework = "net10.0") =>
        Path.Combine(root, "src", name, "bin", configuration, framework, $"{name}.dll");

    private sealed class LoadContext(Dictionary<string, string> files, bool hasNpgsql) : AssemblyLoadContext
    {
        internal MetadataReference[] References { get; } =
            [.. files.Values.Select(file => MetadataReference.CreateFromFile(file))];

        // A missing library must not fall back to the copy in the folder of the tests. Other packages come from
        // there, also if a release has asked for a higher version.
        protected override Assembly? Load(AssemblyName assemblyName) => IsOfCatga(assemblyName.Name!) || (assemblyName.Name == "Npgsql" && !hasNpgsql)
            ? LoadFromAssemblyPath(files.GetValueOrDefault(assemblyName.Name!)
                ?? throw new FileNotFoundException($"The packages of the program do not bring {assemblyName.Name}."))
            : Default.LoadFromAssemblyName(new() { Name = assemblyName.Name, CultureName = assemblyName.CultureName });
    }
}
