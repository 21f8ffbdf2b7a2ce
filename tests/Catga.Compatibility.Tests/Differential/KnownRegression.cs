namespace Catga.Compatibility.Tests.Differential;

/// <summary>A change from afc9352 to 456fcfd that broke a correct program.</summary>
/// <param name="Name">Describes the change.</param>
/// <param name="HasSymptom">Checks the outcomes.</param>
/// <param name="HasCause">Checks that a reduced scenario with the symptom has the shape of that program.</param>
internal sealed record KnownRegression(string Name, Func<OutcomeComparison, bool> HasSymptom, Func<Scenario, bool> HasCause)
{
    internal static IReadOnlyList<KnownRegression> All { get; } =
    [
        new(
            "A domain event is handled before the last nested command, so the invoice is too low",
            each => HasSameTotals(each) && each.Older.Entries.Any(older => each.Newer.Entries.Any(
                newer => newer.Name == older.Name && newer.Amount > 0 && newer.Amount < older.Amount)),
            scenario => HasHandler(scenario, StepKind.RaiseEvent, StepKind.Send, StepKind.Send)),
        new(
            "ChangeTracker.Clear no longer discards the changes of a nested command",
            each => each.Scenario.AllSteps.Any(step => step.Kind == StepKind.Clear)
                && each.Newer.Totals.Values.Sum() > each.Older.Totals.Values.Sum(),
            scenario => HasHandler(scenario, StepKind.Send, StepKind.Clear)),
        new(
            "SaveChangesAsync returns 0 after a nested command",
            each => each.Newer.Observations.Any(newer => newer.Value == "saved 0"
                && !each.Older.Observations.Contains(newer)
                && each.Older.Observations.Contains(newer with { Value = "saved 1" })),
            scenario => HasHandler(scenario, StepKind.Send, StepKind.Save)),
        new(
            "Each nested command causes a save with the defaults of version 1",
            each => each is { Scenario.Defaults: 1, Older.Saves: 1, Newer.Saves: >= 3 },
            scenario => HasHandler(scenario, StepKind.Send, StepKind.Send, StepKind.Send)),
        new(
            "A failure of ErrorOr rolls back an explicit save",
            each => each.Newer.Observations.Any(seen => seen is { Attempt: "", Value: "ErrorOr failure" })
                && each.Older.Observations.Any(seen => seen.Value == "saved 1")
                && each.Newer.Observations.Any(seen => seen.Value == "saved 1")
                && each.Newer.Totals.Values.Sum() < each.Older.Totals.Values.Sum(),
            scenario => scenario.AllCommands.Count() == 1 && HasHandler(scenario, StepKind.Update, StepKind.Save)),
        new(
            "The partial work of a canceled static parser is committed",
            each => !HasParsedLines(each.Older) && HasParsedLines(each.Newer),
            scenario => scenario.AllSteps.Count() == 2 && HasHandler(scenario, StepKind.Parse)),
    ];

    private static bool HasSameTotals(OutcomeComparison each) => each.Older.Totals.SequenceEqual(each.Newer.Totals);

    private static bool HasParsedLines(Outcome outcome) =>
        outcome.Entries.Any(entry => entry.Name.StartsWith("line", StringComparison.Ordinal));

    private static bool HasHandler(Scenario scenario, params StepKind[] kinds) =>
        scenario.AllCommands.Any(command => command.Steps.Select(step => step.Kind).SequenceEqual(kinds));
}
