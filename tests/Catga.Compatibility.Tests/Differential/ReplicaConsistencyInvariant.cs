namespace Catga.Compatibility.Tests.Differential;

/// <summary>
/// The rule that one node, the leader, and a follower give the same rows, messages, and responses. A follower can
/// differ only if a single node warns about that scenario.
/// </summary>
internal static class ReplicaConsistencyInvariant
{
    // CATGA7417 reports the changes that a commit leaves in its context, which a later save finds only on the leader.
    private static readonly string[] RelevantWarnings =
        ["CATGA7909", "CATGA7910", "CATGA7417"];

    internal static async Task<ScenarioCheckResult> CheckAsync(Scenario scenario, ScenarioRunner build)
    {
        if (!scenario.AllCommands.Any(command => command.IsForwarded))
            return new("No command is forwarded");

        Outcome single = await build.RunAsync(scenario);
        Outcome leader = await build.RunAsync(scenario, Placement.Leader);
        if (!leader.Matches(single))
            return new("The leader differs from a single node", Describe(single, "Leader", leader));

        Outcome follower = await build.RunAsync(scenario, Placement.Follower);
        if (KeepVisible(follower).Matches(KeepVisible(single)))
            return new("All replicas agree");

        // Another scenario may have caused the only log entry of the shared host.
        if (FindWarning(scenario, single) is null)
            single = await build.RunAsync(scenario, Placement.NewSingleNode);
        return FindWarning(scenario, single) is { } warning
            ? new($"The follower differs, and a single node reports {warning}")
            : new("The follower differs without a warning", Describe(single, "Follower", follower));
    }

    // CATGA4807 reports a cached entity that a rollback has detached. A forwarded command has its own cache.
    private static string? FindWarning(Scenario scenario, Outcome outcome) => outcome.Warnings.FirstOrDefault(
        warning => RelevantWarnings.Contains(warning, StringComparer.Ordinal)
            || (warning is "CATGA4807" && scenario.AllSteps.Any(step => step.Kind == StepKind.UpdateCached)));

    // A forwarded command has its own context, so the tracked entities and the counts of saved rows differ by design.
    private static Outcome KeepVisible(Outcome outcome) => outcome with
    {
        Observations = outcome.Observations.RemoveAll(
            each => each.Source == "tracked" || each.Value.StartsWith("saved ", StringComparison.Ordinal)),
    };

    private static string Describe(Outcome single, string title, Outcome other) => string.Join(
        '\n',
        ScenarioFormatter.Of("Single node", single, other),
        $"Warnings: {string.Join(", ", single.Warnings.DefaultIfEmpty("none"))}",
        ScenarioFormatter.Of(title, other, single));
}
