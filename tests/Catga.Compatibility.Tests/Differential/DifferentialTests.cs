using Catga.Compatibility.Tests.Programs;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>Compares the outcomes of generated applications on the previous release and on today's build.</summary>
public sealed class DifferentialTests(SharedServersFixture servers) : IClassFixture<SharedServersFixture>
{
    [Theory]
    [InlineData(ScenarioRunner.Sqlite)]
    [InlineData(ScenarioRunner.Postgres)]
    public async Task Each_difference_from_the_previous_release_is_an_intended_change(string provider)
    {
        // Today's default settings must behave as the safety level of that release.
        await using ScenarioRunner previous = new(await CatgaAssemblies.Previous, servers, provider, "SafetyLevel=1");
        await using ScenarioRunner today = new(CatgaAssemblies.Today, servers, provider);

        int[] failed = await SeededScenarioChecker.FindViolationsAsync(provider, scenario => CompareAsync(scenario, previous, today));

        Assert.True(failed.Length == 0, $"These seeds have unintended differences: {string.Join(", ", failed)}.");
    }

    private static async Task<ScenarioCheckResult> CompareAsync(Scenario scenario, ScenarioRunner release, ScenarioRunner today)
    {
        // The release shared the sender's context on the leader. Today, every node behaves as its followers did.
        Placement placement = scenario.AllCommands.Any(command => command.IsForwarded) ? Placement.Follower : Placement.SingleNode;
        Outcome actual = await today.RunAsync(scenario, placement);
        if (actual.Warnings.Contains("CATGA7910", StringComparer.Ordinal))
            return new("A forwarded command with a tracked entity is refused");
        if (actual.Warnings.Contains("Cleared", StringComparer.Ordinal))
            return new("A handler that clears the changes of another is refused");

        Outcome predicted = await release.RunAsync(scenario with { EmulatesChanges = true }, placement);
        if (predicted.Matches(actual))
            return new($"Equal to the release, with these changes: {predicted.EmulatedChanges}");

        if (!predicted.LostChanges.IsEmpty && actual.LostChanges.IsEmpty && actual.Warnings.Contains("CATGA4807", StringComparer.Ordinal))
            return new("A success that lost changes is refused");

        // The release took an entity in a failed command for a changed one, and refused the caller's next command.
        if (actual.LostChanges.IsEmpty
            && predicted.Observations.Zip(actual.Observations).FirstOrDefault(pair => pair.First != pair.Second) is ({ Attempt: "" } refused, _)
            && refused.Value.EndsWith("CATGA4807", StringComparison.Ordinal))
        {
            return new("A command that loses nothing is no longer refused");
        }

        Outcome released = await release.RunAsync(scenario, placement);
        return new("Unintended difference", string.Join(
            '\n',
            ScenarioFormatter.Of($"Release with these changes: {predicted.EmulatedChanges}", predicted, actual),
            ScenarioFormatter.Of("Today's build", actual, predicted),
            released.Matches(actual) ? "The unchanged release gives today's outcome."
            : released.Matches(predicted) ? "The unchanged release gives the first outcome."
            : ScenarioFormatter.Of("Unchanged release", released, actual)));
    }
}
