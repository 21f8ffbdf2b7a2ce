using System.IO.Compression;

namespace Catga.Package.Tests;

/// <summary>Restores empty packages from local feeds with the nuget.config of a new service.</summary>
public sealed class PackageSourceTests(NuGetPackagesFixture package)
{
    private const string OwnMapping = """
        <packageSourceMapping>
          <packageSource key="nuget.org"><package pattern="*" /></packageSource>
          <packageSource key="R&amp;D feed"><package pattern="Company" /></packageSource>
        </packageSourceMapping>
        """;

    private const string Project = """
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <TargetFramework>net11.0</TargetFramework>
            <NuGetAudit>false</NuGetAudit>
          </PropertyGroup>
          <ItemGroup>
            <PackageReference Include="Catga;Catga.Service;Company;Public" Version="*-*" />
          </ItemGroup>
        </Project>
        """;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Catga_comes_from_its_folder_and_other_packages_from_the_sources_of_the_user(bool hasMapping)
    {
        using TemporaryProjectFolder folder = new();
        string service = Directory.CreateDirectory(Path.Combine(folder.Path, "service")).FullName;
        string restored = Path.Combine(folder.Path, "restored");
        Dictionary<string, string> environment = new(StringComparer.Ordinal) { ["NUGET_PACKAGES"] = restored };
        CreateFeed(folder, "local", "0.1.0", "Catga", "Catga.Service");
        CreateFeed(folder, "public", "9.0.0", "Catga", "Catga.Service", "Public", hasMapping ? "Company" : "Unused");
        CreateFeed(folder, "private", "1.0.0", "Company");
        File.Copy(Path.Combine(package.Repository, "templates", "Catga.Templates", "Catga.Templates.csproj"), Path.Combine(folder.Path, "Templates.csproj"));
        await File.WriteAllTextAsync(Path.Combine(service, "Service.csproj"), Project, TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "nuget.config"), $"""
            <configuration>
              <packageSources><clear /><add key="nuget.org" value="public" /><add key="R&amp;D feed" value="private" /></packageSources>
              {(hasMapping ? OwnMapping : "")}
            </configuration>
            """, TestContext.Current.CancellationToken);

        await DotNetCli.RunAsync(
            folder.Path, environment, "msbuild", "-t:NamePackageFolder", "-p:NamesPackageFolder=true",
            "-p:PackageOutputPath=local", "-p:IntermediateOutputPath=service/");
        await DotNetCli.RunAsync(service, environment, "restore");

        Assert.Equal(
            ["catga.0.1.0", "catga.service.0.1.0", "company.1.0.0", "public.9.0.0"],
            Directory.GetFiles(restored, "*.nupkg", SearchOption.AllDirectories).Select(Path.GetFileNameWithoutExtension).Order(StringComparer.Ordinal),
            StringComparer.Ordinal);
    }

    private static void CreateFeed(TemporaryProjectFolder folder, string name, string version, params string[] packages)
    {
        string feed = Directory.CreateDirectory(Path.Combine(folder.Path, name)).FullName;
        foreach (string id in packages)
        {
            using ZipArchive archive = ZipFile.Open(Path.Combine(feed, $"{id}.{version}.nupkg"), ZipArchiveMode.Create);
            using StreamWriter manifest = new(archive.CreateEntry($"{id}.nuspec").Open());
            manifest.Write($"<package><metadata><id>{id}</id><version>{version}</version></metadata></package>");
        }
    }
}
