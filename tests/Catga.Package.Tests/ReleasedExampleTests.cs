using System.Xml.Linq;
using Catga.Releases.Tests;

namespace Catga.Package.Tests;

/// <summary>
/// Builds the examples of each release, unchanged, with today's packages. So a program that was written for a release
/// builds after an update.
/// </summary>
public sealed class ReleasedExampleTests(PackedCatga package)
{
    // The examples refer to the projects of their repository. A user refers to the packages with the same names.
    private const string PackagesForProjects =
        """
        <Project>
          <ItemGroup>
            <CatgaPackage Include="@(ProjectReference->'%(Filename)')" />
            <CatgaPackage Include="Catga" Condition="'$(UsesCatga)' == 'true'" />
            <ProjectReference Remove="@(ProjectReference)" />
            <PackageVersion Include="@(CatgaPackage)" Version="[$(CatgaVersion)]" />
            <PackageReference Include="@(CatgaPackage)" />
          </ItemGroup>
        </Project>
        """;

    // One build for all releases takes much less time than one for each.
    [Fact]
    public async Task The_examples_of_each_release_build_unchanged_with_the_packages_of_today()
    {
        using FreshFolder folder = new();
        Release[] releases = [.. Release.FindAll()];
        foreach (Release release in releases)
            await release.UnpackAsync("sources", Directory.CreateDirectory(FolderOf(release)).FullName);
        File.Copy(
            Path.Combine(package.Repository, "tests", "Catga.Package.Tests", "Samples", "Directory.Build.props"),
            Path.Combine(folder.Path, "Directory.Build.props"));
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "Directory.Build.targets"), PackagesForProjects);
        new XElement("Solution", releases.Select(Describe)).Save(Path.Combine(folder.Path, "Examples.slnx"));

        // A new release may warn about old code, but it must build it.
        await DotNet.RunAsync(
            folder.Path, package.Environment, "build", "Examples.slnx", "-p:TreatWarningsAsErrors=false");

        foreach (Release release in releases)
        {
            string sample = Path.Combine(
                FolderOf(release), "examples", "ConsoleSample", "bin", "Debug", "net10.0", "ConsoleSample.dll");
            string output = await DotNet.RunAsync(folder.Path, package.Environment, "exec", sample);
            Assert.StartsWith("Lent: Emma", output, StringComparison.Ordinal);
        }

        string FolderOf(Release release) => Path.Combine(folder.Path, release.Commit);

        // The host for Aspire uses no package of Catga.
        XElement Describe(Release release) => new(
            "Folder",
            new XAttribute("Name", $"/{release}/"),
            Directory.GetFiles(Path.Combine(FolderOf(release), "examples"), "*.csproj", SearchOption.AllDirectories)
                .Where(project => !project.EndsWith(".AppHost.csproj", StringComparison.Ordinal))
                .Select(project => new XElement("Project", new XAttribute("Path", project))));
    }
}
