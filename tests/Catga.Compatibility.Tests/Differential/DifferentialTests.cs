using Catga.Compatibility.Tests.Programs;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>Compares the outcomes of generated applications on the previous release and on today's build.</summary>
public sealed class DifferentialTests(SharedServersFixture servers) : IClassFixture<SharedServersFixture>
{
    // The differences of these seeds are intended, and too rare for an emulation.
    private static readonly int[] Reviewed =
    [
        608, // Catga tries other saves, so PostgreSQL generates other IDs.
        710, // The release refuses the caller's next command with CATGA4807, although nothing is lost.
        861, // As 608.
        1238, // The release succeeds without an edit that won its conflict. CATGA4807 refuses that.
    ];

    [Theory]
    [InlineData(ScenarioRunner.Sqlite)]
    [InlineData(ScenarioRunner.Postgres)]
    public async Task Each_difference_from_the_previous_release_is_an_intended_change(string provider)
    {
        // Today's default settings must behave as the safety level of that release.
        await using ScenarioRunner previous = new(await CatgaAssemblies.Previous, servers, provider, "SafetyLevel=1");
        await using ScenarioRunner today = new(CatgaAssemblies.Today, servers, provider);

        int[] different = await SeededScenarioChecker.FindViolationsAsync(provider, scenario => CompareAsync(scenario, previous, today));

        int[] failed = [.. different.Except(Reviewed)];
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
