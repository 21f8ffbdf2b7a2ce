namespace Catga.Compatibility.Tests.Differential;

/// <summary>Formats scenarios and outcomes for test output.</summary>
internal static class ScenarioFormatter
{
    internal static string Of(Scenario scenario) => string.Join(
        '\n',
        Describe(scenario.Steps).Prepend($"Caller transaction: {scenario.Transaction}, interceptors: {scenario.Interceptors}"));

    /// <summary>Formats an outcome. An asterisk marks each line that the other outcome doesn't contain.</summary>
    internal static string Of(string title, Outcome outcome, Outcome other) =>
        Of($"{title} (saves: {outcome.Saves})", outcome.ToLines(), other.ToLines());

    internal static string Of(string title, string[] lines, string[] otherLines)
    {
        List<string> unmatched = [.. otherLines];
        return $"{title}:" + string.Concat(lines.Select(line => $"\n  {(unmatched.Remove(line) ? ' ' : '*')} {line}"));
    }

    private static IEnumerable<string> Describe(IEnumerable<Step> steps) =>
        steps.SelectMany(Describe).Select(line => $"    {line}");

    private static IEnumerable<string> Describe(Step step) => step switch
    {
        { Command: { } command } =>
        [
            $"{step.Number} Send {string.Join(", ", ListOptions(command))}",
            .. command.Behaviors.Select(Describe),
            .. Describe(command.Steps),
        ],
        { Kind: StepKind.Update or StepKind.ExecuteUpdate } => [$"{step.Number} {step.Kind} account {step.Account}"],
        { Kind: StepKind.LoadStock or StepKind.EditStock } => [$"{step.Number} {step.Kind} {step.Account}"],
        _ => [$"{step.Number} {step.Kind}"],
    };

    private static string Describe(BehaviorPlan behavior) =>
        $"    [{behavior.Kind} behavior; before: {Join(behavior.Before)}; after: {Join(behavior.After)}"
        + (behavior.Resolution == Resolution.None ? "]" : $"; conflict: {behavior.Resolution}]");

    private static string Join(IEnumerable<Step> steps) =>
        string.Join(", ", steps.SelectMany(Describe).DefaultIfEmpty("nothing"));

    private static IEnumerable<string> ListOptions(CommandPlan command)
    {
        yield return $"{command.Kind}";
        if (command.IsForwarded)
            yield return "forwarded to the leader";
        if (command.Entity != CarriedEntity.None)
            yield return $"contains {command.Entity}";
        if (command.Pipeline != Pipeline.None)
            yield return $"pipeline {command.Pipeline}";
        if (command.FailingAttempts > 0)
            yield return $"first {command.FailingAttempts} attempt(s) end with {command.Failure}";
        if (command.IsSentTwice)
            yield return "sent twice";
        if (command.IsFailureIgnored)
            yield return "sender ignores a failure";
        if (command.Resolution != Resolution.None)
            yield return $"sender resolves a conflict with {command.Resolution}";
    }
}
