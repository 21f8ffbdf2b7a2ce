using System.Diagnostics;
using System.Formats.Tar;
using System.IO.Compression;
using Catga.TestKit.Processes;

namespace Catga.TestKit.Versions;

/// <summary>An earlier release, whose programs and data must keep working.</summary>
/// <param name="Commit">The commit, as the folder below <c>Data</c> is called.</param>
public sealed record Release(string Commit)
{
    /// <summary>The folder of the repository.</summary>
    public static string Repository { get; } = FindRepository(AppContext.BaseDirectory);

    /// <summary>The test data of this release.</summary>
    public string Data => Path.Combine(DataFolder, Commit);

    private static string DataFolder => Path.Combine(Repository, "tests", "Catga.Releases.Tests", "Data");

    public override string ToString() => Commit;

    /// <summary>All releases. <c>eng/make-release-fixtures</c> adds the folder of a new one.</summary>
    public static IEnumerable<Release> FindAll() =>
        Directory.GetDirectories(DataFolder).Select(folder => new Release(Path.GetFileName(folder)));

    /// <summary>Writes the content of an archive of this release into a folder.</summary>
    public async Task UnpackAsync(string name, string folder)
    {
        await using FileStream file = File.OpenRead(Path.Combine(Data, $"{name}.tar.gz"));
        await using GZipStream archive = new(file, CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(archive, folder, overwriteFiles: false);
    }

    /// <summary>Builds the programs of this release, which takes minutes the first time.</summary>
    /// <returns>The folder of the programs.</returns>
    public async Task<string> BuildAsync()
    {
        ProcessStartInfo build = new(Path.Combine(Repository, "eng", "build-release"), [Commit]);
        return (await Command.ReadOutputAsync(build, TestContext.Current.CancellationToken)).TrimEnd();
    }

    private static string FindRepository(string folder) =>
        File.Exists(Path.Combine(folder, "Catga.sln"))
            ? folder
            : FindRepository(Path.GetDirectoryName(folder)
                ?? throw new InvalidOperationException($"No Catga.sln lies above {AppContext.BaseDirectory}."));
}
