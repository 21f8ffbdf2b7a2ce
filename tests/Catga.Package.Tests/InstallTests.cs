using Catga.Raft.Processes.Tests.Harness;

namespace Catga.Package.Tests;

/// <summary>Pastes the commands of the README into a shell, as a new user does.</summary>
public sealed class InstallTests(PackedCatga package)
{
    private const string Answer = """{"text":"Hello, Ada!"}""";

    [Fact]
    public async Task The_install_block_of_the_README_ends_with_an_answer_of_the_new_service_also_when_it_is_pasted_again()
    {
        using FreshFolder folder = new();
        string clone = Path.Combine(folder.Path, "Catga");
        string packages = Directory.CreateDirectory(Path.Combine(clone, "artifacts", "packages")).FullName;
        File.Copy(package.Templates, Path.Combine(packages, Path.GetFileName(package.Templates)));

        // A project in the clone would get these settings, and would not build.
        foreach (string settings in Directory.GetFiles(package.Repository, "Directory.*"))
            File.Copy(settings, Path.Combine(clone, Path.GetFileName(settings)));

        string lines = InstallBlock(folder.Path);
        string first = await PasteAsync(clone, lines);
        string second = await PasteAsync(clone, lines);

        Assert.Contains(Answer, first, StringComparison.Ordinal);
        Assert.Contains(Answer, second, StringComparison.Ordinal);
    }

    /// <summary>Builds the whole repository twice, so this test runs only in eng/faults --soak.</summary>
    [Fact(Explicit = true)]
    [Trait("Suite", "Soak")]
    public async Task A_fresh_clone_starts_the_order_system_and_makes_the_packages_of_a_new_service()
    {
        using FreshFolder folder = new();
        await DotNet.RunShellAsync(folder.Path, Packages(), $"git clone --quiet '{package.Repository}' Catga");
        string clone = Path.Combine(folder.Path, "Catga");

        await using (CreatedService orders = await CreatedService.StartAsync(clone, Packages(), "is running"))
        {
            Assert.Contains(
                "Healthy",
                await orders.Http.GetStringAsync("/health", TestContext.Current.CancellationToken),
                StringComparison.Ordinal);
        }

        Assert.Contains(
            Answer, await PasteAsync(clone, $"./eng/release\n{InstallBlock(folder.Path)}"), StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Suite", "Full")]
    public async Task A_project_that_references_the_projects_of_a_clone_has_AddCatga()
    {
        string references = Readme.BlockAfter(package.Repository, "references")
            .Replace("../Catga/", $"{package.Repository}/", StringComparison.Ordinal);
        using FreshFolder folder = new();
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "Greeter.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net10.0</TargetFramework>
                <OutputType>Exe</OutputType>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <NuGetAudit>false</NuGetAudit>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="Microsoft.Extensions.DependencyInjection" Version="{package.ExtensionsVersion}" />
                {references}
              </ItemGroup>
            </Project>
            """, TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(
            Path.Combine(folder.Path, "Program.cs"),
            Readme.FirstProgram(package.Repository),
            TestContext.Current.CancellationToken);

        // The projects of the clone are already built in this configuration.
        Dictionary<string, string> environment = new(StringComparer.Ordinal);
        await DotNet.RunAsync(folder.Path, environment, "build", "--configuration", package.BuildConfiguration);
        string program = Path.Combine(folder.Path, "bin", package.BuildConfiguration, "net10.0", "Greeter.dll");

        Assert.Equal("Hello, Ada!", (await DotNet.RunAsync(folder.Path, environment, "exec", program)).Trim());
    }

    /// <summary>
    /// The lines of the README, with another port and another folder for the installed templates. The first line is
    /// left out, because the packages are there already.
    /// </summary>
    private string InstallBlock(string folder)
    {
        string[] lines = Readme.BlockAfter(package.Repository, "install").Split('\n');
        Assert.Equal("./eng/release", lines[0]);
        string address = $"localhost:{FreePorts.Choose(1)[0]}";
        return string.Join('\n', lines[1..]
            .Select(line => line.StartsWith("dotnet new", StringComparison.Ordinal)
                ? $"{line} --debug:custom-hive '{folder}/templates'"
                : line.Replace(" & ", $" -- --urls http://{address} & ", StringComparison.Ordinal)
                    .Replace("localhost:5000", address, StringComparison.Ordinal)));
    }

    private Task<string> PasteAsync(string folder, string lines) =>
        DotNet.RunShellAsync(folder, Packages(), lines);

    /// <summary>Lets a build use the packages that the machine has already.</summary>
    private Dictionary<string, string> Packages() => new(StringComparer.Ordinal)
    {
        ["NUGET_PACKAGES"] = package.Environment["NUGET_PACKAGES"],
        ["RestoreFallbackFolders"] = package.Environment["MachinePackages"],
        ["NuGetAudit"] = "false",
    };
}
