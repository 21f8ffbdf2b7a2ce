using Catga.Compatibility.Tests.Programs;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>Checks generated applications on today's build against rules that need no earlier release.</summary>
public sealed class InvariantTests(Servers servers) : IClassFixture<Servers>
{
    [Theory]
    [InlineData(Build.Sqlite, 0, Traits = ["Suite", "Combinations"])]
    [InlineData(Build.Postgres, 0)]
    [InlineData(Build.Postgres, 1)]
    public async Task A_success_stores_all_of_its_changes(string provider, int safetyLevel)
    {
        await using Build today = new(Libraries.Today, servers, provider, $"SafetyLevel={safetyLevel}");

        int[] failed = await Seeds.FindViolationsAsync(provider, scenario => CompleteCommitRule.CheckAsync(scenario, today));

        Assert.True(failed.Length == 0, $"These seeds lose changes: {string.Join(", ", failed)}.");
    }

    [Theory]
    [InlineData(Build.Sqlite, 0, Traits = ["Suite", "Combinations"])]
    [InlineData(Build.Postgres, 0)]
    [InlineData(Build.Postgres, 1)]
    public async Task Replicas_agree_unless_a_single_node_warns(string provider, int safetyLevel)
    {
        await using Build today = new(Libraries.Today, servers, provider, $"SafetyLevel={safetyLevel}");
        await using Build strict = new(Libraries.Today, servers, provider, ReplicaAgreement.StrictSetting);

        int[] failed = await Seeds.FindViolationsAsync(provider, new ReplicaAgreement(today, strict).CheckAsync);

        Assert.True(failed.Length == 0, $"The replicas disagree in these seeds: {string.Join(", ", failed)}.");
    }
}
