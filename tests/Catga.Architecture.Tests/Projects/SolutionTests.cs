using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Projects;

public sealed class SolutionTests
{
    [Fact]
    public void Every_project_is_in_the_solution() =>
        Rule.Holds(SolutionRule.Check(Repository.Read("Catga.sln"), Repository.Projects));

    // With two solution files, "dotnet build" in the root folder asks for a name.
    [Fact]
    public void The_root_folder_has_one_solution_file() =>
        Assert.Equal(
            ["Catga.sln"], Directory.GetFiles(Repository.Root, "*.sln*").Select(Path.GetFileName));

    [Fact]
    public void A_project_outside_the_solution_is_reported()
    {
        SourceFile[] projects = [new("src/In/In.csproj", ""), new("src/Out/Out.csproj", "")];

        IEnumerable<Violation> violations = SolutionRule.Check(@"Project = ""In"", ""src\In\In.csproj"", ""{1}""", projects);

        Rule.IsBrokenAt(violations, "src/Out/Out.csproj");
    }
}
