using System.Collections.Concurrent;

namespace Catga.Cluster;

/// <summary>A period during which this node is the leader. Once it ends, it cannot be resumed.</summary>
/// <remarks>
/// <see cref="Lost"/> stops the leader's work, but a process can pause just before it writes. Storage that must reject
/// a former leader should therefore compare the <see cref="FencingToken"/> in the same transaction as the write.
/// </remarks>
public sealed class LeadershipTerm
{
    /// <summary>Creates a leadership term for tests.</summary>
    /// <param name="term">The term in which the node leads.</param>
    /// <param name="cancellationToken">Canceled when the leadership ends.</param>
    public LeadershipTerm(long term, CancellationToken cancellationToken)
    {
        Term = term;
        Lost = cancellationToken;
        Work = new InFlightWorkTracker(cancellationToken);
    }

    /// <summary>The term in which this node leads. Each term has at most one leader.</summary>
    public long Term { get; }

    /// <summary>
    /// A token that other systems can use to reject a former leader. Later leaders have greater tokens.
    /// </summary>
    /// <exception cref="InvalidOperationException">
    /// The cluster engine does not provide fencing tokens. The message explains why.
    /// </exception>
    public FencingToken FencingToken =>
        FencingRefusal is null ? new(Term) : throw new InvalidOperationException(FencingRefusal);

    /// <summary>
    /// Canceled when this node loses leadership, even if no other node is the leader yet. If the node regains
    /// leadership in the same term within a few milliseconds, no other node has led and the leadership continues.
    /// </summary>
    public CancellationToken Lost { get; }

    /// <summary>
    /// Canceled when this node is about to transfer leadership, and no later than <see cref="Lost"/>. Background tasks
    /// should then finish.
    /// </summary>
    public CancellationToken Ending => Work.Ending;

    /// <summary>The clock's timestamp when this node noticed that it leads.</summary>
    internal long BeganAt { get; init; }

    /// <summary>Confirms that this node still leads; null if <see cref="Lost"/> is the only information.</summary>
    internal Func<LeadershipTerm, ValueTask<bool>>? Confirm { get; init; }

    /// <summary>Confirms the same without relying on clocks; null in tests.</summary>
    internal Func<LeadershipTerm, ValueTask<bool>>? Prove { get; init; }

    /// <summary>Ends the work of this term. If the node still leads, new work gets a new object.</summary>
    internal Action<LeadershipTerm>? Restart { get; init; }

    /// <summary>Exposes this term to the code of singleton tasks; null in tests.</summary>
    internal LeadershipScope? Scope { get; init; }

    /// <summary>Why the term cannot serve as a fencing token; null if it can.</summary>
    internal string? FencingRefusal { get; init; }

    /// <summary>Why a store rejects the fencing token, although this node leads; null while none does.</summary>
    internal string? WriteRefusal { get; set; }

    /// <summary>The names of the singleton tasks that have returned unexpectedly, so that no node runs them.</summary>
    internal ConcurrentQueue<string> EndedTasks { get; } = new();

    /// <summary>Counts a singleton task that restarts, by its name; null in tests.</summary>
    internal Action<string>? TaskRestarts { get; init; }

    /// <summary>Hands leadership over, with the cause for which this node cannot work; null in tests.</summary>
    internal Action<string>? Resign { get; init; }

    /// <summary>Whether this node hands the leadership over because it shuts down.</summary>
    internal bool EndsForShutdown { get; set; }

    /// <summary>The running work of the leader.</summary>
    internal InFlightWorkTracker Work { get; }

    /// <summary>Delays a leadership transfer, up to a limit, while work is in progress.</summary>
    /// <returns>An object to dispose when the work is done.</returns>
    public IDisposable DelayHandOver() => Work.Enter();

    /// <summary>Whether this node still leads at a moment after the call began.</summary>
    internal ValueTask<bool> IsHeldAsync() => Confirm?.Invoke(this) ?? new(!Lost.IsCancellationRequested);

    /// <summary>Does the same, but returns false after a timeout.</summary>
    internal async ValueTask<bool> ConfirmAsync(
        TimeSpan timeout, TimeProvider clock, CancellationToken cancellationToken)
    {
        try
        {
            return await IsHeldAsync().AsTask().WaitAsync(timeout, clock, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    /// <summary>Whether no other node had been elected when the call began.</summary>
    internal ValueTask<bool> ProveAsync() => Prove?.Invoke(this) ?? IsHeldAsync();

    /// <inheritdoc/>
    public override string ToString() => $"term {Term}{(Lost.IsCancellationRequested ? ", over" : "")}";
}
