using System.Xml.Linq;
using Catga.TestKit.Versions;

namespace Catga.Package.Tests;

/// <summary>
/// Builds the examples and templates of each release, unchanged, with today's packages. So a program that was written
/// for a release builds after an update.
/// </summary>
[Trait("Suite", "Full")]
public sealed class ReleasedExampleCompatibilityTests(NuGetPackagesFixture package)
{
    // The examples refer to the projects of their repository. A user refers to the packages with the same names.
    // A reference to another example stays.
    private const string PackagesForProjects =
        """
        <Project>
          <ItemGroup>
            <CatgaProject Include="@(ProjectReference)" Exclude="../*/*.csproj" />
            <CatgaPackage Include="@(CatgaProject->'%(Filename)')" />
            <CatgaPackage Include="Catga" Condition="'$(UsesCatga)' == 'true'" />
            <ProjectReference Remove="@(CatgaProject)" />
            <PackageVersion Include="@(CatgaPackage)" Version="[$(CatgaVersion)]" />
            <PackageReference Include="@(CatgaPackage)" />
          </ItemGroup>
        </Project>
        """;

    [Theory]
    [EveryRelease(OlderAreExplicit = true)]
    public async Task The_examples_of_a_release_build_unchanged_with_the_packages_of_today(Release release)
    {
        using TemporaryProjectFolder folder = new();
        string[] projects = await UnpackAsync(release, "sources", folder);
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "Directory.Build.targets"), PackagesForProjects);

        // The host for Aspire uses no package of Catga.
        await BuildAsync(folder, projects.Where(each => !each.EndsWith(".AppHost.csproj", StringComparison.Ordinal)));

        string output = await DotNetCli.RunAsync(
            folder.Path, package.Environment, "exec", "examples/ConsoleSample/bin/Debug/net10.0/ConsoleSample.dll");
        Assert.StartsWith("Lent: Emma", output, StringComparison.Ordinal);
    }

    [Theory]
    [EveryRelease(OlderAreExplicit = true)]
    public async Task The_templates_of_a_release_build_and_pass_their_tests_with_the_packages_of_today(Release release)
    {
        using TemporaryProjectFolder folder = new();
        string[] projects = await UnpackAsync(release, "templates", folder);
        foreach (string project in projects)
        {
            string text = await File.ReadAllTextAsync(project);
            await File.WriteAllTextAsync(
                project, text.Replace("CATGA_VERSION", package.Version, StringComparison.Ordinal));
        }

        await BuildAsync(folder, projects);

        string[] tests = Array.FindAll(projects, each => each.EndsWith(".Tests.csproj", StringComparison.Ordinal));
        Assert.NotEmpty(tests);
        foreach (string project in tests)
        {
            string program = $"bin/Debug/net10.0/{Path.GetFileNameWithoutExtension(project)}.dll";
            string output =
                await DotNetCli.RunAsync(Path.GetDirectoryName(project)!, package.Environment, "exec", program);
            Assert.Matches("Total: [1-9]", output);
        }
    }

    /// <summary>Unpacks an archive of a release, and returns the paths of all projects.</summary>
    private static async Task<string[]> UnpackAsync(Release release, string name, TemporaryProjectFolder folder)
    {
        await release.UnpackAsync(name, folder.Path);
        return Directory.GetFiles(folder.Path, "*.csproj", SearchOption.AllDirectories);
    }

    private async Task BuildAsync(TemporaryProjectFolder folder, IEnumerable<string> projects)
    {
        File.Copy(
            Path.Combine(package.Repository, "tests", "Catga.Package.Tests", "Samples", "Directory.Build.props"),
            Path.Combine(folder.Path, "Directory.Build.props"));

        // Projects with the same name must be in different folders of the solution.
        XElement solution = new("Solution", projects.Select((project, index) => new XElement(
            "Folder",
            new XAttribute("Name", $"/{index}/"),
            new XElement("Project", new XAttribute("Path", project)))));
        solution.Save(Path.Combine(folder.Path, "Released.slnx"));

        // A new release may warn about old code, but it must build it.
        await DotNetCli.RunAsync(
            folder.Path, package.Environment, "build", "Released.slnx", "-p:TreatWarningsAsErrors=false");
    }
}
