using System.Text;
using System.Xml.Linq;

namespace TestRunner;

/// <summary>A test project in the folder <c>tests</c>.</summary>
internal sealed record TestProject(string Name)
{
    // Longest first, so that the others fill the time beside them.
    private static readonly string[] Slowest =
    [
        "Catga.Integration.Tests", "Catga.Jobs.Tests", "Catga.Cluster.Tests", "OrderSystem.Tests", "Catga.Service.Tests",
        "Catga.Cluster.Database.Tests", "Catga.Engines.Tests", "Catga.EntityFrameworkCore.Tests", "Catga.Raft.Tests",
        "Catga.SourceGen.Tests",
    ];

    internal static string RepositoryRoot { get; } = FindRoot(AppContext.BaseDirectory);

    /// <summary>The folder of a separate build, or null if the output is in the project's own folder.</summary>
    internal string? Artifacts { get; init; }

    internal string ProjectFile => Path.Combine(Folder, $"{Name}.csproj");

    internal string AssemblyFile => Artifacts is null
        ? Path.Combine(Folder, "bin", "Release", "net11.0", $"{Name}.dll")
        : Path.Combine(RepositoryRoot, Artifacts, "bin", Name, "release", $"{Name}.dll");

    /// <summary>Whether the assembly has no suite of its own, so that the README's command must build it.</summary>
    internal bool HasBasicTests => !Directory.EnumerateFiles(Folder, "AssemblyAttributes.cs")
        .Any(file => File.ReadAllText(file).Contains("""assembly: Trait("Suite",""", StringComparison.Ordinal));

    private string Folder => Path.Combine(RepositoryRoot, "tests", Name);

    internal static IReadOnlyList<TestProject> FindAll() =>
    [
        .. Directory.GetDirectories(Path.Combine(RepositoryRoot, "tests"), "*.Tests")
            .Select(folder => new TestProject(Path.GetFileName(folder)))
            .Where(project => File.Exists(project.ProjectFile))
            .OrderBy(project => Slowest.TakeWhile(name => name != project.Name).Count())
            .ThenBy(project => project.Name, StringComparer.Ordinal),
    ];

    /// <summary>Whether the built project can have tests of a suite.</summary>
    /// <remarks>
    /// Starting each project to ask would take seconds. An assembly stores the arguments of an attribute one after the
    /// other, each after its length. The data attributes of Catga.TestKit add traits too, but never these.
    /// </remarks>
    internal bool MayHave(Suite suite)
    {
        if (suite == Suite.Basic)
            return HasBasicTests;
        if (suite != Suite.Scenarios && suite != Suite.RealTime && suite != Suite.Elections)
            return true;

        string value = suite.Trait!.Split('=')[1];
        return File.ReadAllBytes(AssemblyFile).AsSpan().IndexOf(Encoding.UTF8.GetBytes($"{(char)value.Length}{value}")) >= 0;
    }

    /// <summary>Lists the folders whose files the project is built from, as paths in the repository.</summary>
    internal IReadOnlySet<string> FindSourceFolders()
    {
        HashSet<string> folders = new(StringComparer.Ordinal) { "tests/Catga.TestKit", "src/Catga.SourceGen" };
        HashSet<string> projects = new(StringComparer.Ordinal);
        Add(Path.Combine(RepositoryRoot, "src", "Catga", "Catga.csproj"));
        Add(ProjectFile);
        return folders;

        void Add(string file)
        {
            string folder = Path.GetDirectoryName(file)!;
            folders.Add(Path.GetRelativePath(RepositoryRoot, folder).Replace('\\', '/'));
            if (Path.GetExtension(file) != ".csproj" || !projects.Add(file))
                return;

            IEnumerable<string> includes =
                from item in XDocument.Load(file).Descendants()
                where item.Name == "ProjectReference" || item.Name == "Compile"
                from include in ((string?)item.Attribute("Include") ?? "").Split(';', StringSplitOptions.RemoveEmptyEntries)
                select Path.GetFullPath(include, folder);
            foreach (string include in includes.SelectMany(Expand))
                Add(include);
        }
    }

    // A reference such as ../../src/*/*.csproj stands for all projects below a folder.
    private static IEnumerable<string> Expand(string include) => include.EndsWith("*.csproj", StringComparison.Ordinal)
        ? Directory.GetDirectories(include[..include.IndexOf('*', StringComparison.Ordinal)]).SelectMany(each => Directory.GetFiles(each, "*.csproj"))
        : [include];

    private static string FindRoot(string folder) =>
        File.Exists(Path.Combine(folder, "Catga.sln"))
            ? folder
            : FindRoot(Path.GetDirectoryName(folder)
                ?? throw new InvalidOperationException($"No folder above {AppContext.BaseDirectory} has Catga.sln."));
}
