using System.Text;

namespace TestRunner;

/// <summary>A test project in the folder <c>tests</c>.</summary>
internal sealed record TestProject(string Name)
{
    // Longest first, in whichever stage the project is slow.
    private static readonly string[] Slowest =
    [
        "Catga.Jobs.Tests", "Catga.Compatibility.Tests", "Catga.Package.Tests", "OrderSystem.Tests",
        "Catga.Dashboard.Tests", "Catga.Cluster.Database.Tests", "Catga.Engines.Tests", "Catga.Cluster.Tests",
        "Catga.Raft.Tests", "Catga.EntityFrameworkCore.Tests", "Catga.Service.Tests", "TeamTasks.Tests",
        "Catga.Migration.Tests",
    ];

    internal static string RepositoryRoot { get; } = FindRoot(AppContext.BaseDirectory);

    internal string ProjectFile => Path.Combine(Folder, $"{Name}.csproj");

    internal string AssemblyFile => Path.Combine(Folder, "bin", "Release", "net11.0", $"{Name}.dll");

    internal bool IsInFirstTier =>
        !Contains(Path.Combine(Folder, "AssemblyAttributes.cs"), """assembly: Trait("Suite", "Full")""");

    private string Folder => Path.Combine(RepositoryRoot, "tests", Name);

    /// <summary>Lists all projects. The slowest come first, so that the others fill the time beside them.</summary>
    internal static IReadOnlyList<TestProject> FindAll() =>
    [
        .. Directory.GetDirectories(Path.Combine(RepositoryRoot, "tests"), "*.Tests")
            .Select(folder => new TestProject(Path.GetFileName(folder)))
            .Where(project => File.Exists(project.ProjectFile))
            .OrderBy(project => Slowest.TakeWhile(name => name != project.Name).Count())
            .ThenBy(project => project.Name, StringComparer.Ordinal),
    ];

    /// <summary>Whether the built project has a test with this value of the trait <c>Kind</c>.</summary>
    /// <remarks>
    /// Starting each project to ask would take seconds. An assembly stores the arguments of an attribute one after the
    /// other, each after its length.
    /// </remarks>
    internal bool HasTestsOfKind(string kind) =>
        File.ReadAllBytes(AssemblyFile).AsSpan().IndexOf(Encoding.UTF8.GetBytes($"Kind{(char)kind.Length}{kind}")) >= 0;

    private static bool Contains(string file, string text) =>
        File.Exists(file) && File.ReadAllText(file).Contains(text, StringComparison.Ordinal);

    private static string FindRoot(string folder) =>
        File.Exists(Path.Combine(folder, "Catga.sln"))
            ? folder
            : FindRoot(Path.GetDirectoryName(folder)
                ?? throw new InvalidOperationException($"No folder above {AppContext.BaseDirectory} has Catga.sln."));
}
