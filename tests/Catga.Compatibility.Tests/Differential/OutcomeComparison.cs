namespace Catga.Compatibility.Tests.Differential;

/// <summary>The outcomes of one scenario on two builds.</summary>
internal sealed record OutcomeComparison(Scenario Scenario, Outcome Older, Outcome Newer)
{
    internal bool IsEqual => Older.Matches(Newer);

    public override string ToString() => string.Join(
        '\n',
        ScenarioFormatter.Of(Scenario),
        ScenarioFormatter.Of("Older build", Older, Newer),
        ScenarioFormatter.Of("Newer build", Newer, Older));

    internal static async Task<OutcomeComparison> RunAsync(Scenario scenario, ScenarioRunner older, ScenarioRunner newer) =>
        new(scenario, await older.RunAsync(scenario), await newer.RunAsync(scenario));
}
