using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Catga.Package.Tests;

public sealed class PackageContentTests(NuGetPackagesFixture package)
{
    [Fact]
    public void The_package_contains_the_library_for_net10_with_its_documentation()
    {
        string[] library = [.. package.Entries().Where(entry => entry.StartsWith("lib/", StringComparison.Ordinal))];

        Assert.Equal(["lib/net11.0/Catga.dll", "lib/net11.0/Catga.xml"], library.Order(StringComparer.Ordinal));
        Assert.Contains("T:Catga.IMediator", package.Read("lib/net11.0/Catga.xml"), StringComparison.Ordinal);
    }

    [Fact]
    public void The_generator_and_the_code_fixes_are_in_the_analyzer_folder()
    {
        string[] analyzers = [.. package.Entries().Where(entry => entry.StartsWith("analyzers/", StringComparison.Ordinal))];

        Assert.Equal(
            ["analyzers/dotnet/cs/Catga.CodeFixes.dll", "analyzers/dotnet/cs/Catga.SourceGen.dll"],
            analyzers.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_targets_file_works_for_direct_and_transitive_references()
    {
        string direct = package.Read("build/Catga.targets");

        Assert.Contains("InterceptorsNamespaces", direct, StringComparison.Ordinal);
        Assert.Equal(direct, package.Read("buildTransitive/Catga.targets"));
    }

    [Fact]
    public void The_package_contains_the_readme_and_the_licence()
    {
        XElement metadata = Metadata();

        Assert.Contains("README.md", package.Entries());
        Assert.Contains("LICENSE", package.Entries());
        Assert.Equal("README.md", Value(metadata, "readme"));
        Assert.Equal("MIT", Value(metadata, "license"));
    }

    [Fact]
    public void The_readme_of_each_library_is_packed_with_absolute_links()
    {
        Assert.All(package.FindLibraries(), name =>
        {
            string source = File.ReadAllText(Path.Combine(package.Repository, "src", name, "README.md"));
            string packed = package.Read(name, "README.md");

            Assert.DoesNotContain("](..", packed, StringComparison.Ordinal);
            Assert.Equal(
                source.TrimEnd(),
                Regex.Replace(packed, @"https://\S+?/blob/main/", "../../", RegexOptions.None, TimeSpan.FromMinutes(1)).TrimEnd());
        });
    }

    [Fact]
    public void The_package_depends_only_on_its_abstractions()
    {
        IEnumerable<string> packages = Dependencies().Select(element => (string)element.Attribute("id")!);

        Assert.Equal(["Catga.Abstractions"], packages);
    }

    // With a higher version, an application that uses an earlier patch of .NET 11 would get the error NU1605.
    [Fact]
    public void The_runtime_asks_for_the_lowest_versions_that_it_works_with()
    {
        IEnumerable<XElement> extensions = Dependencies("Catga.Runtime")
            .Where(element => ((string)element.Attribute("id")!).StartsWith("Microsoft.", StringComparison.Ordinal));

        Assert.All(extensions, element => Assert.Equal("11.0.0", (string?)element.Attribute("version")));
    }

    // No provider for MariaDB or MySQL is released for version 11.
    [Fact]
    public void The_packages_accept_Entity_Framework_Core_10()
    {
        XElement found = Dependencies("Catga.EntityFrameworkCore")
            .First(element => (string?)element.Attribute("id") == "Microsoft.EntityFrameworkCore.Relational");

        Assert.Equal("10.0.0", (string?)found.Attribute("version"));
    }

    [Theory]
    [InlineData("Catga.AspNetCore", "Catga.Runtime")]
    [InlineData("Catga.Cluster", "Catga.Runtime")]
    [InlineData("Catga.Cluster", "Catga.Raft.Hosting")]
    [InlineData("Catga.Cluster.Database", "Catga.EntityFrameworkCore")]
    [InlineData("Catga.Cluster.Etcd", "Catga.Cluster")]
    [InlineData("Catga.Cluster.Kubernetes", "Catga.Cluster")]
    [InlineData("Catga.Dashboard", "Catga.Cluster")]
    [InlineData("Catga.EntityFrameworkCore", "Catga.Jobs")]
    [InlineData("Catga.Jobs", "Catga.Runtime")]
    [InlineData("Catga.RabbitMQ", "Catga.Runtime")]
    [InlineData("Catga.Runtime", "Catga")]
    [InlineData("Catga.Store", "Catga.Cluster")]
    public void Packages_that_share_internal_types_ask_for_the_same_version(string packageId, string dependency)
    {
        XElement found = Dependencies(packageId).First(element => (string?)element.Attribute("id") == dependency);

        Assert.Equal($"[{Value(Metadata(), "version")}]", (string?)found.Attribute("version"));
    }

    [Theory]
    [InlineData("Catga.EntityFrameworkCore", "Catga.Jobs")]
    [InlineData("Catga.Jobs", "Catga.Runtime")]
    [InlineData("Catga.RabbitMQ", "Catga.Runtime")]
    [InlineData("Catga.Runtime", "Catga")]
    [InlineData("Catga.Cluster.Etcd", "Catga.Cluster")]
    [InlineData("Catga.Cluster.Kubernetes", "Catga.Cluster")]
    public void A_package_installs_neither_a_cluster_nor_a_database_that_it_does_not_need(string packageId, string only)
    {
        IEnumerable<string> own = Dependencies(packageId)
            .Select(element => (string)element.Attribute("id")!)
            .Where(id => id.StartsWith("Catga", StringComparison.Ordinal));

        Assert.Equal(only, Assert.Single(own));
    }

    private IEnumerable<XElement> Dependencies(string packageId = "Catga") =>
        XElement.Parse(package.Read(packageId, $"{packageId}.nuspec")).Descendants()
            .Where(element => element.Name.LocalName == "dependency");

    private XElement Metadata() => XElement.Parse(package.Read("Catga.nuspec"));

    private static string? Value(XElement metadata, string name) =>
        metadata.Descendants().FirstOrDefault(element => element.Name.LocalName == name)?.Value;
}
