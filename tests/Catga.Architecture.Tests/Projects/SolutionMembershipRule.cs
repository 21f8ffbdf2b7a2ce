using Catga.Architecture.Tests.Reading;

namespace Catga.Architecture.Tests.Projects;

/// <summary>
/// Checks that every project is in the solution. Otherwise it would not be built, and its tests would not run.
/// </summary>
internal static class SolutionMembershipRule
{
    internal static IEnumerable<RuleViolation> Check(string solution, IEnumerable<SourceFile> projects)
    {
        string paths = solution.Replace('\\', '/');
        return projects
            .Where(project => !paths.Contains($"\"{project.Path}\"", StringComparison.Ordinal))
            .Select(project => new RuleViolation(
                project.Path, "this project is not in the solution", $"Run dotnet sln Catga.sln add {project.Path}"));
    }
}
