using System.Globalization;
using System.Text.RegularExpressions;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>Predicts the outcome of a scenario when Catga undoes each failed attempt below a behavior.</summary>
/// <remarks>
/// An undone attempt is equivalent to an attempt that fails immediately. The prediction is the outcome of the previous
/// release for a scenario that is rewritten in that way. It never depends on the build under test.
/// </remarks>
internal static partial class UndoneAttempts
{
    [GeneratedRegex("#(?<id>[1-9][0-9]*)", RegexOptions.ExplicitCapture, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex GeneratedId { get; }

    internal static async Task<Prediction?> PredictAsync(Comparison comparison, Build previous)
    {
        // Undoing an attempt can change whether later attempts fail, so each round rewrites only the earliest one.
        (Scenario scenario, Outcome outcome, _) = comparison;
        while (outcome.FailedAttempts.FirstOrDefault(NeedsRewrite) is { } attempt)
        {
            scenario = scenario with { ImmediateFailures = scenario.ImmediateFailures.Add(attempt.Path, attempt) };
            outcome = await previous.RunAsync(scenario);
        }

        string[] undone = [.. scenario.ImmediateFailures.Keys];
        return undone.Length == 0 ? null : new(Project(outcome, undone), actual => Project(actual, undone));

        bool NeedsRewrite(FailedAttempt each) =>
            IsUndone(each, scenario.Defaults) && !scenario.ImmediateFailures.ContainsKey(each.Path);
    }

    private static bool IsUndone(FailedAttempt attempt, int defaults) =>
        attempt.Pipeline is not (Pipeline.None or Pipeline.BeforeTransaction) && (!attempt.IsNested || defaults == 2);

    /// <summary>Omits the observations of undone attempts, and replaces each ID with the name of its row.</summary>
    private static string[] Project(Outcome outcome, string[] undone)
    {
        var names = outcome.Entries.ToDictionary(entry => entry.Id, entry => $"ID of '{entry.Name}'");
        Outcome visible = outcome with
        {
            Observations = outcome.Observations.RemoveAll(
                each => Array.Exists(undone, path => each.Attempt.StartsWith(path, StringComparison.Ordinal))),

            // The jobs are sorted by their text, which must not contain a raw ID.
            Jobs = [.. outcome.Jobs.Select(ReplaceIds)],
        };
        return Array.ConvertAll(visible.ToLines(), ReplaceIds);

        string ReplaceIds(string line) => GeneratedId.Replace(line, match => names.GetValueOrDefault(
            int.Parse(match.Groups["id"].ValueSpan, CultureInfo.InvariantCulture), "ID of no row"));
    }
}
