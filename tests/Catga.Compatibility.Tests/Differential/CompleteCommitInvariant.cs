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

        return new("A success has lost changes", string.Join(
            '\n',
            ScenarioFormatter.Of("Outcome", outcome, outcome),
            $"Warnings: {string.Join(", ", outcome.Warnings.DefaultIfEmpty("none"))}",
            $"Lost: {string.Join(", ", outcome.LostChanges)}"));
    }
}
