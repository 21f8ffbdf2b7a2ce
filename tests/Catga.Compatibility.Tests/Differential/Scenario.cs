using System.Collections.Immutable;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>A small application that runs in one service scope.</summary>
/// <param name="Transaction">The transaction that the caller begins before its first step.</param>
/// <param name="Steps">The steps of the caller, which continues after a failure.</param>
public sealed record Scenario(CallerTransaction Transaction, ImmutableArray<Step> Steps)
{
    /// <summary>What the application's <c>SaveChanges</c> interceptor does.</summary>
    public Interceptors Interceptors { get; init; }

    /// <summary>Whether the application produces the <see cref="IntendedChanges"/> itself.</summary>
    public bool EmulatesChanges { get; init; }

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

[Flags]
public enum Interceptors
{
    None = 0,

    /// <summary>Adds an audit row for each modified account before the save.</summary>
    AuditsBeforeSave = 1,

    /// <summary>
    /// Publishes an event for each modified account after the save. Its handler adds a history row and an outbox event.
    /// </summary>
    PublishesAfterSave = 2,

    /// <summary>Adds a row after every save, so the context always has unsaved changes.</summary>
    AddsRowAfterEverySave = 4,
}
