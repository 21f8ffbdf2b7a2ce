namespace Catga.Compatibility.Tests.Differential;

/// <summary>The outcomes of one scenario on two builds.</summary>
internal sealed record Comparison(Scenario Scenario, Outcome Older, Outcome Newer)
{
    internal bool IsEqual => Older.Matches(Newer);

    public override string ToString() => string.Join(
        '\n',
        ScenarioText.Of(Scenario),
        ScenarioText.Of("Older build", Older, Newer),
        ScenarioText.Of("Newer build", Newer, Older));

    internal static async Task<Comparison> RunAsync(Scenario scenario, Build older, Build newer) =>
        new(scenario, await older.RunAsync(scenario), await newer.RunAsync(scenario));
}
