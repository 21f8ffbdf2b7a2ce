using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Projects;

public sealed class SolutionMembershipTests
{
    [Fact]
    public void Every_project_is_in_the_solution() =>
        RuleAssert.Holds(SolutionMembershipRule.Check(RepositoryFiles.Read("Catga.sln"), RepositoryFiles.Projects));

    // With two solution files, "dotnet build" in the root folder asks for a name.
    [Fact]
    public void The_root_folder_has_one_solution_file() =>
        Assert.Equal(
            ["Catga.sln"], Directory.GetFiles(RepositoryFiles.Root, "*.sln*").Select(Path.GetFileName));

    [Fact]
    public void A_project_outside_the_solution_is_reported()
    {
        SourceFile[] projects = [new("src/In/In.csproj", ""), new("src/Out/Out.csproj", "")];

        IEnumerable<RuleViolation> violations = SolutionMembershipRule.Check(@"Project = ""In"", ""src\In\In.csproj"", ""{1}""", projects);

        RuleAssert.IsBrokenAt(violations, "src/Out/Out.csproj");
    }
}
