namespace Catga.Compatibility.Tests.Differential;

/// <summary>The rule that one node, the leader, and a follower give the same rows, messages, and responses.</summary>
internal static class ReplicaConsistencyInvariant
{
    internal static async Task<ScenarioCheckResult> CheckAsync(Scenario scenario, ScenarioRunner build)
    {
        if (!scenario.AllCommands.Any(command => command.IsForwarded))
            return new("No command is forwarded");

        Outcome single = await build.RunAsync(scenario);
        Outcome leader = await build.RunAsync(scenario, Placement.Leader);
        if (!leader.Matches(single))
            return new("The leader differs from a single node", Describe(single, "Leader", leader));

        Outcome follower = await build.RunAsync(scenario, Placement.Follower);
        return follower.Matches(single)
            ? new("All replicas agree")
            : new("The follower differs from a single node", Describe(single, "Follower", follower));
    }

    private static string Describe(Outcome single, string title, Outcome other) => string.Join(
        '\n',
        ScenarioFormatter.Of("Single node", single, other),
        $"Warnings: {string.Join(", ", single.Warnings.DefaultIfEmpty("none"))}",
        ScenarioFormatter.Of(title, other, single));
}
