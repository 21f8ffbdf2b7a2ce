using System.Diagnostics;
using Catga.Architecture.Tests.Reading;
using Catga.TestKit.Processes;

namespace Catga.Architecture.Tests.Projects;

/// <summary>The build must not depend on the names of the folders above the repository.</summary>
public sealed class CheckoutPathIndependenceTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("catga-location-");

    [Theory]
    [InlineData("src/Library", "true")]
    [InlineData("tests/Library.Tests", "")]
    public async Task Only_the_repositorys_own_src_folder_contains_libraries(string project, string isSourceProject)
    {
        DirectoryInfo clone = _folder.CreateSubdirectory("src/my clone");
        File.Copy(Path.Combine(RepositoryFiles.Root, "Directory.Build.props"), Path.Combine(clone.FullName, "Directory.Build.props"));
        string file = Path.Combine(clone.CreateSubdirectory(project).FullName, "Probe.proj");
        await File.WriteAllTextAsync(file, """<Project><Import Project="../../Directory.Build.props" /></Project>""");

        string output = await ExternalCommand.ReadOutputAsync(
            new ProcessStartInfo("dotnet", ["msbuild", file, "-getProperty:IsSourceProject"]),
            TestContext.Current.CancellationToken);

        Assert.Equal(isSourceProject, output.Trim());
    }

    public void Dispose() => TemporaryFolder.Delete(_folder.FullName);
}
