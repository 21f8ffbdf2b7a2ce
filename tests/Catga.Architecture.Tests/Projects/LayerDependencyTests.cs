using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Projects;

public sealed class LayerDependencyTests
{
    [Fact]
    public void Every_project_references_only_what_the_layer_plan_allows() =>
        RuleAssert.Holds(LayerDependencyRule.Check(AllowedLayerReferences.Catga, RepositoryFiles.Projects));

    [Fact]
    public void The_plan_contains_no_reference_to_a_higher_layer() =>
        RuleAssert.Holds(LayerDependencyRule.CheckArrows(AllowedLayerReferences.Catga));

    [Fact]
    public void The_plan_is_parsed_correctly()
    {
        ProjectLayerEntry? catga = AllowedLayerReferences.Catga.Find("Catga");
        ProjectLayerEntry? raft = AllowedLayerReferences.Catga.Find("Catga.Raft");
        ProjectLayerEntry? cluster = AllowedLayerReferences.Catga.Find("Catga.Cluster");

        Assert.Equal(1, catga!.Layer);
        Assert.Equal(["Catga.SourceGen", "Catga.CodeFixes"], catga.Carries);
        Assert.Empty(raft!.Knows);
        Assert.Equal(3, cluster!.Layer);
        Assert.Contains("Catga.Raft.Hosting", cluster.Knows);
        Assert.Equal(27, AllowedLayerReferences.Catga.Places.Count);
    }

    [Theory]
    [InlineData("<ProjectReference Include='../Catga.Raft/Catga.Raft.csproj' />")]
    [InlineData(@"<ProjectReference Include='..\Catga.SourceGen\Catga.SourceGen.csproj' />")]
    [InlineData("<ProjectReference Include='../Catga.Raft/Catga.Raft.csproj' ReferenceOutputAssembly='false' />")]
    [InlineData("<PackageReference Include='Microsoft.Extensions.DependencyInjection' />")]
    [InlineData("<PackageReference Include='Polly.Core' />")]
    [InlineData("<FrameworkReference Include='Microsoft.AspNetCore.App' />")]
    public void Forbidden_references_of_the_library_are_reported(string reference)
    {
        SourceFile project = Project("Catga", reference);

        RuleAssert.IsBrokenAt(LayerDependencyRule.Check(AllowedLayerReferences.Catga, [project]), "src/Catga/Catga.csproj");
    }

    [Theory]
    [InlineData("Catga.Raft", "<ProjectReference Include='../Catga/Catga.csproj' />")]
    [InlineData("Catga.Raft", "<PackageReference Include='Microsoft.Extensions.Logging.Abstractions' />")]
    [InlineData("Catga.Raft.Hosting", "<ProjectReference Include='../Catga/Catga.csproj' />")]
    [InlineData("Catga.SourceGen", "<ProjectReference Include='../Catga/Catga.csproj' />")]
    [InlineData("Catga.Jobs", "<FrameworkReference Include='Microsoft.AspNetCore.App' />")]
    [InlineData("Catga.Jobs", "<PackageReference Include='Polly.Core' />")]
    public void Forbidden_references_of_other_projects_are_reported(string project, string reference)
    {
        IEnumerable<RuleViolation> violations = LayerDependencyRule.Check(AllowedLayerReferences.Catga, [Project(project, reference)]);

        RuleAssert.IsBrokenAt(violations, $"src/{project}/{project}.csproj");
    }

    [Fact]
    public void A_project_that_is_not_in_the_layer_plan_is_reported() =>
        RuleAssert.IsBrokenAt(LayerDependencyRule.Check(AllowedLayerReferences.Catga, [Project("Catga.Attic", "")]), "src/Catga.Attic/Catga.Attic.csproj");

    [Fact]
    public void A_library_with_the_web_SDK_is_reported()
    {
        SourceFile project = new("src/Catga.Cluster/Catga.Cluster.csproj", "<Project Sdk='Microsoft.NET.Sdk.Web' />");

        RuleAssert.IsBrokenAt(LayerDependencyRule.Check(AllowedLayerReferences.Catga, [project]), project.Path);
    }

    [Fact]
    public void A_reference_to_a_higher_layer_is_reported()
    {
        AllowedLayerReferences plan = AllowedLayerReferences.Parse(
            """
            layer 2   Upper -> nothing
            layer 1   Lower -> Upper
            """);

        RuleAssert.IsBrokenAt(LayerDependencyRule.CheckArrows(plan), nameof(AllowedLayerReferences));
    }

    private static SourceFile Project(string name, string reference) => new(
        $"src/{name}/{name}.csproj", $"<Project Sdk='Microsoft.NET.Sdk'><ItemGroup>{reference}</ItemGroup></Project>");
}
