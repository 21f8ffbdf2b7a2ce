namespace Catga.Architecture.Tests.Reading;

/// <summary>The files of this repository.</summary>
internal static class RepositoryFiles
{
    private static readonly string[] NotOurs = [".git", ".vs", ".idea", "bin", "obj", "artifacts", "node_modules"];

    /// <summary>The folder that contains Catga.sln. The search starts at the test assembly and goes up.</summary>
    internal static string Root { get; } = FindRoot(AppContext.BaseDirectory);

    /// <summary>All C# files: library, tests, examples, benchmarks and the test runner.</summary>
    internal static IReadOnlyList<SourceFile> Code { get; } =
    [
        .. Files(".cs").Where(file =>
            file.IsIn("src", "tests", "examples", "benchmarks", "eng") && !IsGuest(file) && !IsGenerated(file)),
    ];

    /// <summary>The C# files of the library.</summary>
    internal static IEnumerable<SourceFile> Source => Code.Where(file => file.IsIn("src"));

    internal static IEnumerable<SourceFile> CodeIn(params string[] tops) => Code.Where(file => file.IsIn(tops));

    internal static IEnumerable<SourceFile> Projects => Files(".csproj").Where(file => !IsGuest(file));

    /// <summary>Finds the files whose names have the given ending.</summary>
    internal static IEnumerable<SourceFile> Files(params string[] endings) =>
        Walk(new DirectoryInfo(Root))
            .Where(file => endings.Any(ending => file.Name.EndsWith(ending, StringComparison.Ordinal)))
            .Select(file => new SourceFile(RelativePath(file), File.ReadAllText(file.FullName)))
            .OrderBy(file => file.Path, StringComparer.Ordinal);

    internal static string Read(string path) => File.ReadAllText(Path.Combine(Root, path));

    internal static bool Exists(string path) =>
        File.Exists(Path.Combine(Root, path)) || Directory.Exists(Path.Combine(Root, path));

    /// <summary>
    /// The sample projects of the package tests, the templates and the settings for a copied example are excluded,
    /// because they are the code of a user.
    /// </summary>
    internal static bool IsGuest(SourceFile file) =>
        file.Path.Contains("/Samples/", StringComparison.Ordinal)
        || file.Path.StartsWith("examples/Support/Standalone/", StringComparison.Ordinal)
        || file.Path.StartsWith("templates/Catga.Templates/content/", StringComparison.Ordinal);

    // The command dotnet ef writes the migrations of an example.
    private static bool IsGenerated(SourceFile file) => file.Path.Contains("/Migrations/", StringComparison.Ordinal);

    private static IEnumerable<FileInfo> Walk(DirectoryInfo folder) =>
        folder.EnumerateFiles().Concat(folder.EnumerateDirectories()
            .Where(each => !NotOurs.Contains(each.Name, StringComparer.Ordinal))
            .SelectMany(Walk));

    private static string RelativePath(FileInfo file) => Path.GetRelativePath(Root, file.FullName).Replace('\\', '/');

    private static string FindRoot(string folder) =>
        File.Exists(Path.Combine(folder, "Catga.sln"))
            ? folder
            : FindRoot(Path.GetDirectoryName(folder)
                ?? throw new InvalidOperationException($"No Catga.sln lies above {AppContext.BaseDirectory}."));
}
