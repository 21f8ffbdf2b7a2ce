using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Versions;

public sealed class PackageVersionTests
{
    [Fact]
    public void Every_package_version_is_exact_and_in_its_file() => RuleAssert.Holds(PackageVersionRule.Check(
        RepositoryFiles.Files(".csproj", ".props", ".targets").Where(file => !RepositoryFiles.IsGuest(file))));

    [Theory]
    [InlineData("src/Catga/Catga.csproj", "<PackageReference Include='Npgsql' Version='10.0.0' />")]
    [InlineData("src/Catga/Catga.csproj", "<PackageReference Include='Npgsql'><Version>10.0.0</Version></PackageReference>")]
    [InlineData("src/Catga/Catga.csproj", "<PackageReference Include='Npgsql' VersionOverride='10.0.0' />")]
    [InlineData("tests/Directory.Build.props", "<PackageVersion Include='Npgsql' Version='10.0.0' />")]
    [InlineData("Directory.Packages.props", "<PackageVersion Include='Npgsql' Version='10.*' />")]
    [InlineData("Directory.Packages.props", "<PackageVersion Include='Npgsql' Version='[10.0.0,11)' />")]
    [InlineData("Directory.Packages.props", "<PackageVersion Include='Npgsql' />")]
    [InlineData("src/Directory.Packages.props", "<PackageVersion Include='Npgsql' Version='10.0.0' />")]
    [InlineData("src/Directory.Packages.props", "<PackageVersion Update='Npgsql' Version='10.*' />")]
    public void A_version_that_is_not_exact_is_reported(string path, string line) =>
        RuleAssert.IsBrokenAt(PackageVersionRule.Check([new SourceFile(path, $"<Project>{line}</Project>")]), path);

    [Theory]
    [InlineData("src/Catga/Catga.csproj", "<PackageReference Include='Npgsql' />")]
    [InlineData("Directory.Packages.props", "<PackageVersion Include='Npgsql' Version='10.0.0-rc.1' />")]
    [InlineData("src/Directory.Packages.props", "<PackageVersion Update='Npgsql' Version='10.0.0' />")]
    public void An_exact_version_is_not_reported(string path, string line) =>
        RuleAssert.Holds(PackageVersionRule.Check([new SourceFile(path, $"<Project>{line}</Project>")]));
}
