using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Projects;

/// <summary>An example that uses internals stops compiling when a user copies its code into another project.</summary>
public sealed class ExampleInternalsAccessTests
{
    private static readonly string[] Examples =
    [
        .. RepositoryFiles.Projects.Where(project => project.IsIn("examples"))
            .Select(project => Path.GetFileNameWithoutExtension(project.Path)),
    ];

    [Fact]
    public void No_further_example_is_granted_internals() =>
        RuleAssert.Holds(Check(RepositoryFiles.Files(".csproj", ".props", ".targets").Concat(RepositoryFiles.Source)));

    [Theory]
    [InlineData("src/Catga/Catga.csproj", """<InternalsVisibleTo Include="CounterNode" />""")]
    [InlineData("Directory.Build.props", """<InternalsVisibleTo Include="Catga.Tests;Signups.Web" />""")]
    [InlineData("src/Catga/Friends.cs", """[assembly: InternalsVisibleTo("OrderSystem")]""")]
    public void A_grant_to_an_example_is_reported(string path, string text) =>
        RuleAssert.IsBrokenAt(Check([new SourceFile(path, text)]), path);

    // The released versions of CounterNode need their grant.
    private static IEnumerable<RuleViolation> Check(IEnumerable<SourceFile> files) =>
        from file in files
        from grant in file.Text.Split("InternalsVisibleTo").Skip(1)
        from name in grant.Split('>', ']')[0].Split('"', '\'', ';', ',', ' ')
        where Examples.Contains(name, StringComparer.OrdinalIgnoreCase)
            && (file.Path, name) is not ("src/Catga.Raft.Hosting/Catga.Raft.Hosting.csproj", "CounterNode")
        select new RuleViolation(file.Path, $"The example {name} is granted internals", "Use only the public API");
}
