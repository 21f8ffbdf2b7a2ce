using System.Collections.Immutable;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>A small application that runs in one service scope.</summary>
/// <param name="Defaults">The value of <c>Catga:Defaults</c>.</param>
/// <param name="Transaction">The transaction that the caller begins before its first step.</param>
/// <param name="Steps">The steps of the caller, which continues after a failure.</param>
public sealed record Scenario(int Defaults, CallerTransaction Transaction, ImmutableArray<Step> Steps)
{
    /// <summary>The handler attempts that run no steps and fail immediately, by their paths.</summary>
    public ImmutableDictionary<string, FailedAttempt> ImmediateFailures { get; init; } =
        ImmutableDictionary<string, FailedAttempt>.Empty;

    /// <summary>The steps of the caller, the handlers, and the behaviors.</summary>
    internal IEnumerable<Step> AllSteps => Flatten(Steps);

    internal IEnumerable<CommandPlan> AllCommands => AllSteps.Select(step => step.Command).OfType<CommandPlan>();

    private static IEnumerable<Step> Flatten(IEnumerable<Step> steps) => steps.SelectMany(step =>
        step.Command is { } command
            ? Flatten([.. command.Behaviors.SelectMany(each => each.Before.Concat(each.After)), .. command.Steps])
                .Prepend(step)
            : [step]);
}

public enum CallerTransaction
{
    None,
    Committed,
    RolledBack,
}
