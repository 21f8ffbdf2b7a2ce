using Catga.Compatibility.Tests.Programs;
using Catga.TestKit.Versions;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>Compares the outcomes of generated applications on a release and on today's build.</summary>
public sealed class DifferentialTests(Servers servers) : IClassFixture<Servers>
{
    [Theory]
    [InlineData(Build.Sqlite)]
    [InlineData(Build.Postgres)]
    public async Task Each_difference_from_the_previous_release_is_an_intended_change(string provider)
    {
        await using Build previous = new(await Libraries.BuildAsync(Release.Previous), servers, provider);
        await using Build today = new(Libraries.Today, servers, provider);

        int[] failed = await Seeds.FindViolationsAsync(provider, scenario => CompareAsync(scenario, previous, today));

        Assert.True(failed.Length == 0, $"These seeds have unintended differences: {string.Join(", ", failed)}.");
    }

    // This test builds an older release. The test above is its counterpart in the CI suite.
    [Theory(Explicit = true)]
    [InlineData(Build.Sqlite)]
    [InlineData(Build.Postgres)]
    public async Task Without_the_undo_of_failed_attempts_each_difference_from_456fcfd_is_intended(string provider)
    {
        await using Build older = new(await Libraries.BuildAsync(new Release("456fcfd")), servers, provider);
        await using Build today = new(Libraries.Today, servers, provider, "Catga:UndoesFailedAttempts=false");

        int[] failed = await Seeds.FindViolationsAsync(
            provider, scenario => CompareWith456fcfdAsync(scenario with { KeepsFailedAttempts = true }, older, today));

        Assert.True(failed.Length == 0, $"These seeds have unintended differences: {string.Join(", ", failed)}.");
    }

    // 456fcfd reports only the first change to a detached entity, and loses later ones. Since f72347e, each one fails.
    private static async Task<Verdict> CompareWith456fcfdAsync(Scenario scenario, Build older, Build today)
    {
        Verdict verdict = await CompareAsync(scenario, older, today);
        bool isExplained = verdict.IsViolation && scenario.Defaults == 2
            && scenario.AllSteps.Any(step => step.Kind == StepKind.UpdateCached)
            && CountReports(await older.RunAsync(scenario)) is > 0 and var reports
            && CountReports(await today.RunAsync(scenario)) > reports;
        return isExplained ? new("456fcfd misses a later change to a cached entity") : verdict;

        static int CountReports(Outcome outcome) => outcome.Warnings.Count(each => each is "4807" or "CATGA4807");
    }

    private static async Task<Verdict> CompareAsync(Scenario scenario, Build release, Build today)
    {
        Outcome actual = await today.RunAsync(scenario);
        Outcome predicted = await release.RunAsync(scenario with { EmulatesChanges = true });
        if (predicted.Matches(actual))
            return new($"Equal to the release, with these changes: {predicted.EmulatedChanges}");

        Outcome released = await release.RunAsync(scenario);
        return new("Unintended difference", string.Join(
            '\n',
            ScenarioText.Of($"Release with these changes: {predicted.EmulatedChanges}", predicted, actual),
            ScenarioText.Of("Today's build", actual, predicted),
            released.Matches(actual) ? "The unchanged release gives today's outcome."
            : released.Matches(predicted) ? "The unchanged release gives the first outcome."
            : ScenarioText.Of("Unchanged release", released, actual)));
    }
}
