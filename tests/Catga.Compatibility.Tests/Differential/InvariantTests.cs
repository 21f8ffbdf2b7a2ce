using Catga.Compatibility.Tests.Programs;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>Checks generated applications on today's build against rules that need no earlier release.</summary>
public sealed class InvariantTests(SharedServersFixture servers) : IClassFixture<SharedServersFixture>
{
    [Theory]
    [InlineData(ScenarioRunner.Sqlite, 0, Traits = ["Suite", "Combinations"])]
    [InlineData(ScenarioRunner.Postgres, 0)]
    [InlineData(ScenarioRunner.Postgres, 1)]
    public async Task A_success_stores_all_of_its_changes(string provider, int safetyLevel)
    {
        await using ScenarioRunner today = new(CatgaAssemblies.Today, servers, provider, $"SafetyLevel={safetyLevel}");

        int[] failed = await SeededScenarioChecker.FindViolationsAsync(provider, scenario => CompleteCommitInvariant.CheckAsync(scenario, today));

        Assert.True(failed.Length == 0, $"These seeds lose changes: {string.Join(", ", failed)}.");
    }

    [Theory]
    [InlineData(ScenarioRunner.Sqlite, 0, Traits = ["Suite", "Combinations"])]
    [InlineData(ScenarioRunner.Postgres, 0)]
    [InlineData(ScenarioRunner.Postgres, 1)]
    public async Task Replicas_agree_unless_a_single_node_warns(string provider, int safetyLevel)
    {
        await using ScenarioRunner today = new(CatgaAssemblies.Today, servers, provider, $"SafetyLevel={safetyLevel}");
        await using ScenarioRunner strict = new(CatgaAssemblies.Today, servers, provider, ReplicaConsistencyInvariant.StrictSetting);

        int[] failed = await SeededScenarioChecker.FindViolationsAsync(provider, new ReplicaConsistencyInvariant(today, strict).CheckAsync);

        Assert.True(failed.Length == 0, $"The replicas disagree in these seeds: {string.Join(", ", failed)}.");
    }
}
