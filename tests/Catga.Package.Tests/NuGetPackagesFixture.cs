using System.IO.Compression;
using System.Reflection;
using System.Text.Json;
using System.Xml.Linq;
using Catga.Package.Tests;

[assembly: AssemblyFixture(typeof(NuGetPackagesFixture))]

namespace Catga.Package.Tests;

/// <summary>
/// Creates the packages once for all tests, and provides the settings that a build outside the repository needs.
/// </summary>
public sealed class NuGetPackagesFixture : IAsyncLifetime
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("catga-package-");

    /// <summary>The folder that contains Catga.sln.</summary>
    internal string Repository { get; } = FindRepository(AppContext.BaseDirectory);

    /// <summary>A unique version, so that no cache contains the package already.</summary>
    internal string Version { get; } = $"0.1.0-test.{Guid.NewGuid():N}";

    internal string File => Path.Combine(_folder.FullName, $"Catga.{Version}.nupkg");

    internal string Templates => Path.Combine(_folder.FullName, $"Catga.Templates.{Version}.nupkg");

    /// <summary>
    /// The environment variables of a build: the location of the package, and the folder for unpacked packages.
    /// </summary>
    /// <remarks>
    /// Packages are unpacked into a folder that is kept for later test runs. Packages that the machine already has are
    /// used from there. Catga itself is always new.
    /// </remarks>
    internal IReadOnlyDictionary<string, string> Environment => new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["CatgaVersion"] = Version,
        ["CatgaFolder"] = _folder.FullName,
        ["ExtensionsVersion"] = ExtensionsVersion,
        ["EntityFrameworkVersion"] = VersionOf("Microsoft.EntityFrameworkCore.Sqlite"),
        ["MachinePackages"] = MachinePackages,
        ["NUGET_PACKAGES"] = OwnPackages,
    };

    /// <summary>The configuration in which the projects of the repository are built.</summary>
    internal string BuildConfiguration => Configuration;

    internal string ExtensionsVersion => VersionOf("Microsoft.Extensions.DependencyInjection");

    private static string Configuration =>
        typeof(NuGetPackagesFixture).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(each => each.Key == nameof(Configuration)).Value!;

    private string OwnPackages => Path.Combine(Repository, "artifacts", "package-tests");

    private static string MachinePackages =>
        System.Environment.GetEnvironmentVariable("NUGET_PACKAGES")
        ?? Path.Combine(System.Environment.GetFolderPath(System.Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    public async ValueTask InitializeAsync()
    {
        Directory.CreateDirectory(MachinePackages);
        Directory.CreateDirectory(OwnPackages);

        // The other projects of the solution make no packages, and may not have been restored.
        IEnumerable<string> projects = ((string[])["src", "templates"])
            .SelectMany(folder => Directory.GetDirectories(Path.Combine(Repository, folder)))
            .SelectMany(folder => Directory.GetFiles(folder, "*.csproj"))
            .Select(project => Path.GetRelativePath(Repository, project));
        string filter = Path.Combine(_folder.FullName, "Packages.slnf");
        var solution = new { path = Path.Combine(Repository, "Catga.sln"), projects };
        await System.IO.File.WriteAllTextAsync(filter, JsonSerializer.Serialize(new { solution }));
        await DotNetCli.RunAsync(
            Repository, new Dictionary<string, string>(StringComparer.Ordinal),
            "pack", filter, "--no-build", "--configuration", Configuration,
            "--output", _folder.FullName, "-p:NamesPackageFolder=true", $"-p:MinVerVersionOverride={Version}");
    }

    public ValueTask DisposeAsync()
    {
        _folder.Delete(recursive: true);
        foreach (string unpacked in Directory.GetDirectories(OwnPackages, "catga*"))
            Directory.Delete(unpacked, recursive: true);

        return default;
    }

    /// <summary>The paths of all files in the package.</summary>
    internal string[] Entries()
    {
        using ZipArchive archive = ZipFile.OpenRead(File);
        return [.. archive.Entries.Select(entry => entry.FullName)];
    }

    /// <summary>The names of the packages that contain an assembly for applications.</summary>
    internal string[] FindLibraries() =>
    [
        .. _folder.GetFiles("*.nupkg").Where(file =>
            {
                using ZipArchive archive = ZipFile.OpenRead(file.FullName);
                return archive.Entries.Any(entry => entry.FullName.StartsWith("lib/", StringComparison.Ordinal) && entry.Name.EndsWith(".dll", StringComparison.Ordinal));
            })
            .Select(file => file.Name[..^$".{Version}.nupkg".Length])
            .Order(StringComparer.Ordinal),
    ];

    internal string Read(string entry) => Read("Catga", entry);

    internal string Read(string packageId, string entry)
    {
        using ZipArchive archive = ZipFile.OpenRead(Path.Combine(_folder.FullName, $"{packageId}.{Version}.nupkg"));
        using StreamReader reader = new(archive.GetEntry(entry)!.Open());
        return reader.ReadToEnd();
    }

    private string VersionOf(string name) =>
        (string)XElement.Load(Path.Combine(Repository, "Directory.Packages.props"))
            .Descendants("PackageVersion")
            .Single(each => (string?)each.Attribute("Include") == name)
            .Attribute("Version")!;

    private static string FindRepository(string folder) =>
        System.IO.File.Exists(Path.Combine(folder, "Catga.sln"))
            ? folder
            : FindRepository(Path.GetDirectoryName(folder)
                ?? throw new InvalidOperationException($"No Catga.sln lies above {AppContext.BaseDirectory}."));
}
