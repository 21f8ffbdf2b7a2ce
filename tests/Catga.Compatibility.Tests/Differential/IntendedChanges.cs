namespace Catga.Compatibility.Tests.Differential;

/// <summary>Lists the intended differences from the previous release. Clear the list at each release.</summary>
internal static class IntendedChanges
{
    internal static IReadOnlyList<IntendedChange> All { get; } =
    [
        new("A failed attempt below a behavior is undone", UndoneAttempts.PredictAsync),
    ];
}

/// <summary>A change that predicts the new outcome exactly, so that it can't hide an unrelated difference.</summary>
/// <param name="Name">Describes the change.</param>
/// <param name="PredictAsync">
/// Gets a comparison and the previous release. Returns null if the change doesn't apply to the scenario.
/// </param>
internal sealed record IntendedChange(string Name, Func<Comparison, Build, Task<Prediction?>> PredictAsync);

/// <summary>The outcome that an intended change requires.</summary>
/// <param name="Expected">The required lines.</param>
/// <param name="Project">Converts an outcome to the lines that are compared.</param>
internal sealed record Prediction(string[] Expected, Func<Outcome, string[]> Project)
{
    internal bool Matches(Outcome outcome) => Expected.SequenceEqual(Project(outcome), StringComparer.Ordinal);
}
