using System.Diagnostics;
using System.Globalization;
using Catga.Compatibility.Tests.Programs;
using Catga.TestKit.Versions;
using Catga.TestKit.Waiting;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>Compares the outcomes of generated applications on the previous release and on today's build.</summary>
/// <remarks>
/// <c>CATGA_SEEDS</c> selects one seed, such as <c>17</c>, or a range, such as <c>1-500</c>. With
/// <c>CATGA_REQUIRE_CHANGES=true</c>, a scenario also fails if it keeps an outcome that is intended to change.
/// </remarks>
public sealed class DifferentialTests(Servers servers) : IClassFixture<Servers>
{
    private const int MaxReports = 3;
    private const string Unchanged = "Equal to the previous release";

    private static readonly bool RequiresChanges =
        Environment.GetEnvironmentVariable("CATGA_REQUIRE_CHANGES") == "true";

    [Theory]
    [InlineData(Build.Sqlite)]
    [InlineData(Build.Postgres)]
    public async Task Each_difference_from_the_previous_release_is_an_intended_change(string provider)
    {
        await using Build previous = new(await Libraries.BuildAsync(Release.Previous), servers, provider);
        await using Build today = new(Libraries.Today, servers, provider);
        List<(int Seed, string? Verdict)> results = [];
        (int Previous, int Today) saves = default;
        long start = Stopwatch.GetTimestamp();

        foreach (int seed in SelectSeeds())
        {
            Comparison comparison = await Comparison.RunAsync(ScenarioGenerator.Create(seed), previous, today);
            results.Add((seed, await JudgeAsync(comparison, previous)));
            saves = (saves.Previous + comparison.Older.Saves, saves.Today + comparison.Newer.Saves);
        }

        Write($"{provider}: {results.Count} seeds in {Stopwatch.GetElapsedTime(start).TotalSeconds:F1} s.");
        Write($"Saves that wrote rows: {saves.Previous} on the previous release, {saves.Today} today.");
        foreach ((string verdict, int count) in results.CountBy(result => result.Verdict ?? "Unintended difference"))
            Write($"{verdict}: {count}");
        int[] failed = [.. results.Where(result => result.Verdict is null).Select(result => result.Seed)];
        foreach (int seed in failed.Take(MaxReports))
            await ReportAsync(seed, previous, today);
        Assert.True(failed.Length == 0, $"These seeds have unintended differences: {string.Join(", ", failed)}.");
    }

    private static IEnumerable<int> SelectSeeds()
    {
        int[] range = Environment.GetEnvironmentVariable("CATGA_SEEDS") is { Length: > 0 } selected
            ? Array.ConvertAll(selected.Split('-'), part => int.Parse(part, CultureInfo.InvariantCulture))
            : [1, Rounds.Of(80, 2000)];
        return Enumerable.Range(range[0], range[^1] - range[0] + 1);
    }

    /// <summary>Returns the reason why today's outcome is acceptable, or null if it isn't.</summary>
    private static async Task<string?> JudgeAsync(Comparison comparison, Build previous)
    {
        foreach (IntendedChange change in IntendedChanges.All)
        {
            if (await change.PredictAsync(comparison, previous) is not { } prediction)
                continue;

            bool isPredicted = prediction.Matches(comparison.Newer);
            if (comparison.IsEqual && !isPredicted)
                return RequiresChanges ? null : $"{Unchanged}, although '{change.Name}' predicts another outcome";
            if (!comparison.IsEqual && isPredicted)
                return $"Equal to the prediction of '{change.Name}'";
        }

        return comparison.IsEqual ? Unchanged : null;
    }

    private static async Task ReportAsync(int seed, Build previous, Build today)
    {
        Scenario original = ScenarioGenerator.Create(seed);
        Scenario reduced = await ScenarioReducer.ReduceAsync(
            original,
            async each => await JudgeAsync(await Comparison.RunAsync(each, previous, today), previous) is null);
        Comparison comparison = await Comparison.RunAsync(reduced, previous, today);

        Write($"\nSeed {seed}:\n{ScenarioText.Of(original)}\n\nSeed {seed}, reduced:\n{comparison}");
        foreach (IntendedChange change in IntendedChanges.All)
        {
            if (await change.PredictAsync(comparison, previous) is not { } prediction)
                continue;

            string[] actual = prediction.Project(comparison.Newer);
            Write(ScenarioText.Of($"Prediction of '{change.Name}'", prediction.Expected, actual));
            Write(ScenarioText.Of("Newer build, in the same form", actual, prediction.Expected));
        }
    }

    private static void Write(string text) => TestContext.Current.TestOutputHelper?.WriteLine(text);
}
