namespace Catga.Package.Tests;

/// <summary>The test projects have every assembly, so only a separate program shows that a package lacks one.</summary>
public sealed class DeclaredPackageDependencyTests(NuGetPackagesFixture package)
{
    [Fact]
    public async Task Each_package_compiles_its_methods_with_only_its_declared_dependencies()
    {
        string samples = Path.Combine(package.Repository, "tests", "Catga.Package.Tests", "Samples");
        using TemporaryProjectFolder folder = new TemporaryProjectFolder().With(Path.Combine(samples, "Dependencies"));
        File.Copy(Path.Combine(samples, "Directory.Build.props"), Path.Combine(folder.Path, "Directory.Build.props"));
        string[] libraries = package.FindLibraries();
        foreach (string library in libraries)
            await File.WriteAllTextAsync(CreateProjectPath(folder, library), DescribeProject(library), TestContext.Current.CancellationToken);
        await File.WriteAllTextAsync(
            Path.Combine(folder.Path, "All.slnx"),
            $"<Solution>{string.Concat(libraries.Select(library => $"<Project Path=\"{library}/Uses{library}.csproj\" />"))}</Solution>",
            TestContext.Current.CancellationToken);
        await DotNetCli.RunAsync(folder.Path, package.Environment, "build", "All.slnx");

        List<string> broken = [];
        foreach (string library in libraries)
        {
            string program = Path.Combine(folder.Path, library, "bin", "Debug", "net11.0", $"Uses{library}.dll");
            broken.AddRange((await DotNetCli.RunAsync(folder.Path, package.Environment, "exec", program, library))
                .Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries));
        }

        // Only an application that uses PostgreSQL reaches these classes, and it has Npgsql.
        Assert.Contains("Catga.Service", libraries);
        Assert.Equal(
            [
                "Catga.EntityFrameworkCore: Catga.EntityFrameworkCore.Dialects.NpgsqlPipeline",
                "Catga.EntityFrameworkCore: Catga.EntityFrameworkCore.Dialects.PostgresDialect",
            ],
            broken);
    }

    private static string CreateProjectPath(TemporaryProjectFolder folder, string library) =>
        Path.Combine(Directory.CreateDirectory(Path.Combine(folder.Path, library)).FullName, $"Uses{library}.csproj");

    private string DescribeProject(string library) => $"""
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <OutputType>Exe</OutputType>
            <TargetFramework>net11.0</TargetFramework>
            <UseAppHost>false</UseAppHost>
            <RunAnalyzers>false</RunAnalyzers>
          </PropertyGroup>
          <ItemGroup>
            <Compile Include="../Program.cs" />
            <PackageReference Include="{library}" Version="[{package.Version}]" />
          </ItemGroup>
        </Project>
        """;
}
