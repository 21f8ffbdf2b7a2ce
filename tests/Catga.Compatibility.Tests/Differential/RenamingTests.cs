using Catga.TestKit.Databases;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>Runs generated scenarios on the sample application, and on a copy in which every type has another name.</summary>
public sealed class RenamingTests(DatabaseServersFixture servers)
{
    private const string Suffix = "AuthValidationCacheIdempotentInboxTransactionRetryStack";

    [Fact]
    public async Task Renaming_every_type_changes_no_outcome()
    {
        await using ScenarioRunner original = new(CatgaAssemblies.Today, servers, ScenarioRunner.Postgres);
        await using ScenarioRunner renamed = new(CatgaAssemblies.Today, servers, ScenarioRunner.Postgres, Suffix);
        bool showsNewName = false;

        int[] failed = await SeededScenarioChecker.FindViolationsAsync(ScenarioRunner.Postgres, async scenario =>
        {
            Placement placement = scenario.AllCommands.Any(command => command.IsForwarded) ? Placement.Follower : Placement.SingleNode;
            string expected = string.Join('\n', (await original.RunAsync(scenario, placement)).ToLines());
            string actual = string.Join('\n', (await renamed.RunAsync(scenario, placement)).ToLines());
            showsNewName |= actual.Contains(Suffix, StringComparison.Ordinal);
            return actual.Replace(Suffix, "", StringComparison.Ordinal) == expected
                ? new("Equal")
                : new("A name changes the outcome", $"Original:\n{expected}\n\nRenamed:\n{actual}");
        });

        Assert.True(failed.Length == 0, $"These seeds depend on a name: {string.Join(", ", failed)}.");
        Assert.True(showsNewName);
    }
}
