namespace Catga.Compatibility.Tests.Differential;

/// <summary>The result of checking a scenario against a rule.</summary>
/// <param name="Summary">The reason, which scenarios with the same kind of result share.</param>
/// <param name="Evidence">The outcomes that violate the rule, or null if the rule holds.</param>
internal sealed record ScenarioCheckResult(string Summary, string? Evidence = null)
{
    internal bool IsViolation => Evidence is not null;

    /// <summary>Reduces a scenario that violates a rule, and describes the result.</summary>
    internal static async Task<(Scenario Scenario, string Report)> ReduceAsync(
        Scenario scenario, Func<Scenario, Task<ScenarioCheckResult>> check)
    {
        Scenario reduced = await ScenarioReducer.ReduceAsync(scenario, async each => (await check(each)).IsViolation);
        ScenarioCheckResult verdict = await check(reduced);
        return (reduced, $"{verdict.Summary}\n{ScenarioFormatter.Of(reduced)}\n{verdict.Evidence}\n");
    }
}
