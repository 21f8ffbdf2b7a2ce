using Catga.Cluster;

namespace Catga.Execution;

/// <summary>The ambient state of a handler. <see cref="CommandScope"/> flows it with asynchronous calls.</summary>
internal sealed record HandlerContext : AmbientContext
{
    internal HandlerContext(AmbientContext ambient)
        : base(ambient)
    {
    }

    internal static HandlerContext Empty { get; } = new(None);

    /// <summary>The command from which the work comes, even if it has ended.</summary>
    internal RunningCommand? Command { get; init; }

    /// <summary>The task or delegate of the leader from which the work comes, even if it has ended.</summary>
    internal LeaderWork? LeaderWork { get; init; }

    /// <summary>The key of the keyed task from which the work comes, also on another node.</summary>
    internal KeyFence? Fence { get; init; }

    /// <summary>The transaction, or the state that a query reads. Its type belongs to the store.</summary>
    internal object? Transaction { get; init; }

    /// <summary>The number of nested commands in the transaction that enclose the work.</summary>
    internal int Depth { get; init; }

    /// <summary>Whether the sender of a command for an owner is in a transaction, which can be its own.</summary>
    internal bool SenderHasTransaction { get; init; }

    /// <summary>Collects the messages of the handler. Its type belongs to the outbox.</summary>
    internal object? OutboxSession { get; init; }

    /// <summary>Whether a message of the outbox has caused the work in this process.</summary>
    internal bool ServesOutbox { get; init; }

    /// <summary>Whether the outbox, a bus or the scheduler repeats the work after a failure.</summary>
    internal bool IsDelivery { get; init; }

    /// <summary>Whether the work comes from an action of <see cref="IAfterCommit"/>.</summary>
    internal bool IsAfterCommit { get; init; }

    /// <summary>The user who sent the idempotency key of the HTTP request.</summary>
    internal Inbox.IdempotencyKeyOwner? IdempotencyKeyOwner { get; init; }

    /// <summary>The HTTP request whose user must be allowed to send a message; null inside a handler.</summary>
    internal object? HttpRequest { get; init; }

    /// <summary>The request that answers a GET, and whose changes must not be saved automatically.</summary>
    internal Type? ReadingRequest { get; init; }

    /// <summary>The key lock that the handler acquired, even if it has been released.</summary>
    internal HeldKeyLock? HeldLock { get; init; }

    /// <summary>The attempt of a stored run. Its type belongs to the jobs.</summary>
    internal object? Run { get; init; }

    /// <summary>The run that has sent the command and waits for it, or its text if it is on another node.</summary>
    internal object? SendingRun { get; init; }

    /// <summary>Records which node handles a request.</summary>
    internal HandlingTrace? Trace { get; init; }

    internal override CommandContext? Current => Command?.Context;

    internal override LeadershipTerm? Admitted => Command?.Leadership;

    internal override bool RunsForUser => Command is { HasEnded: false, Context.User: not null };
}
