namespace Catga.Compatibility.Tests.Differential;

/// <summary>The rule that a new context reads every change of a command that has succeeded.</summary>
/// <remarks><c>Samples/ExpectedChanges.cs</c> decides which changes these are.</remarks>
internal static class CompleteCommitInvariant
{
    internal static async Task<ScenarioCheckResult> CheckAsync(Scenario scenario, ScenarioRunner build)
    {
        Outcome outcome = await build.RunAsync(scenario);
        if (outcome.LostChanges.IsEmpty)
            return new("All changes are stored");

        // As documented, these defaults only warn if a service keeps an entity that a rollback has detached.
        if (scenario.Defaults == 1 && outcome.Warnings.Any(warning => warning is "4807" or "CATGA4807")
            && outcome.LostChanges.All(change => IsCachedUpdate(scenario, change)))
        {
            return new("Version 1 of the defaults warns about a lost update of a cached entity");
        }

        return new("A success has lost changes", string.Join(
            '\n',
            ScenarioFormatter.Of("Outcome", outcome, outcome),
            $"Warnings: {string.Join(", ", outcome.Warnings.DefaultIfEmpty("none"))}",
            $"Lost: {string.Join(", ", outcome.LostChanges)}"));
    }

    // The name of a change ends with the number of its step.
    private static bool IsCachedUpdate(Scenario scenario, string change) =>
        change.StartsWith("account", StringComparison.Ordinal) && scenario.AllSteps.Any(
            step => step.Kind == StepKind.UpdateCached && change.Split(' ', '/')[^1] == $"{step.Number}");
}
