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

    private static async Task<Verdict> CompareWith456fcfdAsync(Scenario scenario, Build older, Build today)
    {
        Verdict verdict = await CompareAsync(scenario, older, today);
        if (!verdict.IsViolation)
            return verdict;

        // The emulation expects a failed handler's edit to be gone, but without the undo, "client wins" still saves it.
        Outcome actual = await today.RunAsync(scenario);
        if ((await older.RunAsync(scenario)).Matches(actual))
            return new("Equal to the unchanged release");

        // 456fcfd rejects only the first change to a detached entity, and loses later ones. Since f72347e, each fails.
        return scenario.Defaults == 2 && scenario.AllSteps.Any(step => step.Kind == StepKind.UpdateCached)
            && actual.Warnings.Count(warning => warning == "CATGA4807") > 1
                ? new("456fcfd misses a later change to a cached entity")
                : verdict;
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
