using Catga.Compatibility.Tests.Programs;
using Catga.TestKit.Versions;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>Verifies that the rules of <see cref="InvariantTests"/> detect the known faults of a release.</summary>
/// <remarks>These tests build that release. <see cref="InvariantTests"/> is their counterpart in CI.</remarks>
public sealed class InvariantViolationDetectionTests(SharedServersFixture servers) : IClassFixture<SharedServersFixture>
{
    private const int MaxSeeds = 2000;

    private static readonly Release Faulty = new("f72347e");

    [Theory(Explicit = true)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_scenarios_find_the_commit_through_a_follower_of_f72347e(bool isSentByHandler)
    {
        await using ScenarioRunner build = new(await CatgaAssemblies.BuildAsync(Faulty), servers, ScenarioRunner.Postgres);
        ReplicaConsistencyInvariant rule = new(build, strict: null);

        bool isFound = await FindAsync(
            "A forwarded command commits although its sender rolls back",
            scenario => isSentByHandler
                ? scenario.AllCommands.Any(sender => sender.FailingAttempts > 0 && HasForwardedCommand(sender.Steps))
                : scenario.Transaction == CallerTransaction.RolledBack && HasForwardedCommand(scenario.Steps),
            async scenario => await rule.CheckAsync(scenario) is { IsViolation: true } verdict
                && (await build.RunAsync(scenario)).Entries.IsEmpty
                && !(await build.RunAsync(scenario, Placement.Follower)).Entries.IsEmpty
                    ? verdict
                    : new("The follower stores no additional row"));

        Assert.True(isFound);
    }

    [Fact(Explicit = true)]
    public async Task The_scenarios_find_the_lost_history_row_of_f72347e()
    {
        await using ScenarioRunner build = new(await CatgaAssemblies.BuildAsync(Faulty), servers, ScenarioRunner.Postgres);

        bool isFound = await FindAsync(
            "The row of an event that is published after the save is lost",
            scenario => scenario.Interceptors.HasFlag(Interceptors.PublishesAfterSave),
            scenario => CompleteCommitInvariant.CheckAsync(scenario, build));

        Assert.True(isFound);
    }

    [Theory(Explicit = true)]
    [InlineData(Resolution.ReloadAndRetry, Pipeline.Default)]
    [InlineData(Resolution.ReloadAndRetry, Pipeline.BeforeTransaction)]
    [InlineData(Resolution.ClientWins, Pipeline.Default)]
    [InlineData(Resolution.ClientWins, Pipeline.BeforeTransaction)]
    public async Task The_scenarios_find_the_edit_that_f72347e_loses_after_a_conflict(
        Resolution resolution, Pipeline pipeline)
    {
        await using ScenarioRunner build = new(await CatgaAssemblies.BuildAsync(Faulty), servers, ScenarioRunner.Postgres);

        bool isFound = await FindAsync(
            $"An edit is lost after {resolution} in the pipeline {pipeline}",
            scenario => scenario.AllCommands.Any(
                command => command.Pipeline == pipeline && command.Behaviors[0].Resolution == resolution),
            scenario => CompleteCommitInvariant.CheckAsync(scenario, build));

        Assert.True(isFound);
    }

    private static bool HasForwardedCommand(IEnumerable<Step> steps) =>
        steps.Any(step => step.Command is { IsForwarded: true });

    /// <summary>Searches for a violation whose reduced scenario still has the cause, and prints it.</summary>
    private static async Task<bool> FindAsync(
        string fault, Func<Scenario, bool> hasCause, Func<Scenario, Task<ScenarioCheckResult>> check)
    {
        for (int seed = 1; seed <= MaxSeeds; seed++)
        {
            Scenario scenario = ScenarioGenerator.Create(seed);
            if (!hasCause(scenario) || !(await check(scenario)).IsViolation)
                continue;

            (Scenario reduced, string report) = await ScenarioCheckResult.ReduceAsync(scenario, check);
            if (hasCause(reduced))
            {
                TestContext.Current.TestOutputHelper?.WriteLine($"{fault}. Seed {seed}, reduced: {report}");
                return true;
            }
        }

        return false;
    }
}
