using System.Collections.Immutable;

namespace Catga.Compatibility.Tests.Differential;

/// <summary>Describes a command, its handler, and its pipeline.</summary>
/// <param name="Kind">The type of the command.</param>
/// <param name="Steps">The steps that each attempt of the handler runs.</param>
public sealed record CommandPlan(CommandKind Kind, ImmutableArray<Step> Steps)
{
    public Pipeline Pipeline { get; init; }

    /// <summary>The behaviors of <see cref="Pipeline"/>, starting with the outermost one.</summary>
    public ImmutableArray<BehaviorPlan> Behaviors { get; init; } = [];

    /// <summary>The number of attempts that end with <see cref="Failure"/>. Later attempts succeed.</summary>
    public int FailingAttempts { get; init; }

    public Ending Failure { get; init; } = Ending.Error;

    /// <summary>Whether the sender sends the same message twice.</summary>
    public bool IsSentTwice { get; init; }

    /// <summary>Whether the sending handler continues after a failure. Otherwise, that handler fails too.</summary>
    public bool IsFailureIgnored { get; init; }

    /// <summary>Whether the handler has <c>[ForwardToLeader]</c>.</summary>
    public bool IsForwarded { get; init; }

    /// <summary>The entity in a <see cref="CommandKind.Plain"/> command. The handler changes it first.</summary>
    public CarriedEntity Entity { get; init; }

    /// <summary>How the sender resolves a concurrency conflict.</summary>
    public Resolution Resolution { get; init; }
}

/// <summary>Describes a pipeline behavior of the application.</summary>
/// <param name="Kind">How the behavior calls the rest of the pipeline.</param>
/// <param name="Before">The steps that run first.</param>
/// <param name="After">The steps that run before a retry, in a fallback, or after a success.</param>
public sealed record BehaviorPlan(BehaviorKind Kind, ImmutableArray<Step> Before, ImmutableArray<Step> After)
{
    /// <summary>How the behavior resolves a concurrency conflict. This precedes <see cref="Kind"/>.</summary>
    public Resolution Resolution { get; init; }
}

public enum CarriedEntity
{
    None,

    /// <summary>An entry that the sender creates and the handler adds.</summary>
    NewEntry,

    /// <summary>An account that the sender's context tracks, as after a model binder has loaded it.</summary>
    TrackedAccount,

    /// <summary>A stock item that the sender loads without tracking and the handler attaches.</summary>
    UntrackedStock,
}

public enum CommandKind
{
    Plain,
    WithId,
    WithIdAndNoResponse,
    ReturnsErrorOr,
}

/// <summary>The positions of the application's behaviors.</summary>
public enum Pipeline
{
    None,

    /// <summary>One behavior with the default order.</summary>
    Default,

    /// <summary>One behavior between the inbox and the outbox, and one with the default order.</summary>
    AroundOutbox,

    /// <summary>One behavior between the transaction and the inbox.</summary>
    BeforeInbox,

    /// <summary>One behavior outside the transaction.</summary>
    BeforeTransaction,
}

public enum BehaviorKind
{
    PassThrough,

    /// <summary>Makes up to three attempts.</summary>
    Retry,

    /// <summary>Replaces a failure with a success.</summary>
    Fallback,

    /// <summary>Returns a success without calling the handler.</summary>
    ShortCircuit,
}

/// <summary>How an attempt of a handler ends.</summary>
public enum Ending
{
    Success,
    Error,
    Exception,

    /// <summary>The handler returns a failure of ErrorOr in a successful <c>CatgaResult</c>.</summary>
    ForeignError,
}
