using System.Collections.Immutable;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>Removes the parts of a scenario that a difference doesn't depend on.</summary>
internal static class ScenarioReducer
{
    /// <summary>Simplifies a scenario until no single simplification preserves the condition.</summary>
    internal static async Task<Scenario> ReduceAsync(Scenario scenario, Func<Scenario, Task<bool>> condition)
    {
        for (bool hasChanged = true; hasChanged;)
        {
            hasChanged = false;
            for (int index = 0; Simplify(scenario).ElementAtOrDefault(index) is { } simpler;)
            {
                if (await condition(simpler))
                    (scenario, hasChanged) = (simpler, true);
                else
                    index++;
            }
        }

        return scenario;
    }

    private static IEnumerable<Scenario> Simplify(Scenario scenario)
    {
        if (scenario.Transaction != CallerTransaction.None)
            yield return scenario with { Transaction = CallerTransaction.None };
        foreach (Interceptors each in Enum.GetValues<Interceptors>())
        {
            if (each != Interceptors.None && scenario.Interceptors.HasFlag(each))
                yield return scenario with { Interceptors = scenario.Interceptors & ~each };
        }

        foreach (ImmutableArray<Step> steps in Simplify(scenario.Steps))
            yield return scenario with { Steps = steps };

        // A nested command can become the only top-level command.
        foreach (Step nested in scenario.AllSteps.Where(step => step.Command is not null).Except(scenario.Steps))
            yield return scenario with { Steps = [nested] };
    }

    private static IEnumerable<ImmutableArray<Step>> Simplify(ImmutableArray<Step> steps)
    {
        for (int index = 0; index < steps.Length; index++)
            yield return steps.RemoveAt(index);
        for (int index = 0; index < steps.Length; index++)
        {
            foreach (CommandPlan command in steps[index].Command is { } original ? Simplify(original) : [])
                yield return steps.SetItem(index, steps[index] with { Command = command });
        }
    }

    private static IEnumerable<CommandPlan> Simplify(CommandPlan command)
    {
        if (command.Pipeline != Pipeline.None)
            yield return command with { Pipeline = Pipeline.None, Behaviors = [] };
        if (command.FailingAttempts > 0)
            yield return command with { FailingAttempts = command.FailingAttempts - 1 };
        if (command.IsSentTwice)
            yield return command with { IsSentTwice = false };
        if (command.IsFailureIgnored)
            yield return command with { IsFailureIgnored = false };
        if (command.IsForwarded)
            yield return command with { IsForwarded = false };
        if (command.Entity != CarriedEntity.None)
            yield return command with { Entity = CarriedEntity.None };
        if (command.Resolution != Resolution.None)
            yield return command with { Resolution = Resolution.None };
        if (command.Kind != CommandKind.Plain)
        {
            Ending failure = command.Failure == Ending.ForeignError ? Ending.Error : command.Failure;
            yield return command with { Kind = CommandKind.Plain, Failure = failure };
        }

        foreach (ImmutableArray<Step> steps in Simplify(command.Steps))
            yield return command with { Steps = steps };
        for (int index = 0; index < command.Behaviors.Length; index++)
        {
            foreach (BehaviorPlan behavior in Simplify(command.Behaviors[index]))
                yield return command with { Behaviors = command.Behaviors.SetItem(index, behavior) };
        }
    }

    private static IEnumerable<BehaviorPlan> Simplify(BehaviorPlan behavior)
    {
        if (behavior.Resolution != Resolution.None)
            yield return behavior with { Resolution = Resolution.None };
        if (behavior.Kind != BehaviorKind.PassThrough)
            yield return behavior with { Kind = BehaviorKind.PassThrough };
        foreach (ImmutableArray<Step> steps in Simplify(behavior.Before))
            yield return behavior with { Before = steps };
        foreach (ImmutableArray<Step> steps in Simplify(behavior.After))
            yield return behavior with { After = steps };
    }
}
