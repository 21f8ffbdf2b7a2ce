using Catga.Compatibility.Tests.Programs;
using Catga.TestKit.Versions;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>Verifies that the generated scenarios detect real changes between two releases.</summary>
public sealed class KnownRegressionDetectionTests(SharedServersFixture servers) : IClassFixture<SharedServersFixture>
{
    private const int MaxSeeds = 2000;
    private const int SurveyedSeeds = 100;

    // This test builds an older release. DifferentialTests is its counterpart in the CI suite.
    [Fact(Explicit = true)]
    public async Task The_scenarios_find_each_known_change_from_afc9352_to_456fcfd()
    {
        await using ScenarioRunner older = new(await CatgaAssemblies.BuildAsync(new Release("afc9352")), servers, ScenarioRunner.Postgres);
        await using ScenarioRunner newer = new(await CatgaAssemblies.BuildAsync(new Release("456fcfd")), servers, ScenarioRunner.Postgres);
        List<KnownRegression> missing = [.. KnownRegression.All];
        HashSet<string> surveyed = new(StringComparer.Ordinal);

        for (int seed = 1; seed <= MaxSeeds && (missing.Count > 0 || seed <= SurveyedSeeds); seed++)
        {
            OutcomeComparison comparison = await OutcomeComparison.RunAsync(ScenarioGenerator.CreateBasic(seed), older, newer);
            foreach (KnownRegression change in missing.FindAll(each => each.HasSymptom(comparison)))
            {
                OutcomeComparison reduced = await ReduceAsync(comparison, change.HasSymptom);
                if (change.HasCause(reduced.Scenario) && missing.Remove(change))
                    Write($"Known change in seed {seed}: {change.Name}\n{reduced}\n");
            }

            // The output also shows one example for each combination of features that causes any difference.
            if (seed <= SurveyedSeeds && !comparison.IsEqual)
            {
                OutcomeComparison reduced = await ReduceAsync(comparison, each => !each.IsEqual);
                if (surveyed.Add(ListFeatures(reduced.Scenario)))
                    Write($"Difference in seed {seed}: {ListFeatures(reduced.Scenario)}\n{reduced}\n");
            }
        }

        Assert.Empty(missing.Select(change => change.Name));

        async Task<OutcomeComparison> ReduceAsync(OutcomeComparison comparison, Func<OutcomeComparison, bool> condition)
        {
            Scenario reduced = await ScenarioReducer.ReduceAsync(
                comparison.Scenario, async each => condition(await OutcomeComparison.RunAsync(each, older, newer)));
            return await OutcomeComparison.RunAsync(reduced, older, newer);
        }
    }

    private static string ListFeatures(Scenario scenario)
    {
        IEnumerable<string> features =
        [
            .. scenario.AllSteps.Where(step => step.Kind is not (StepKind.Insert or StepKind.Update or StepKind.Delete))
                .Select(step => step.Command is { } command ? $"{command.Kind}" : $"{step.Kind}"),
            .. scenario.AllCommands.Where(each => each.FailingAttempts > 0).Select(each => $"{each.Failure}"),
            .. scenario.AllCommands.SelectMany(command => command.Behaviors).Select(behavior => $"{behavior.Kind}"),
        ];
        return $"defaults {scenario.Defaults}, {string.Join(", ", features.Distinct().Order(StringComparer.Ordinal))}";
    }

    private static void Write(string text) => TestContext.Current.TestOutputHelper?.WriteLine(text);
}
