using Catga.Background;
using Catga.Cluster;
using Catga.Execution;
using Catga.Startup;

namespace Catga.KeyedLocks;

/// <summary>Runs the handlers of this process one at a time for each key.</summary>
/// <remarks>
/// That is enough for the replicated store, in which only the leader writes. A transaction in a database finds the
/// <see cref="HeldKeyLock"/> in its context, and locks a row for the other replicas. Waiting here first saves
/// connections.
/// </remarks>
internal sealed class KeyedLockTable(CommandScope commands, RuntimeWarnings runtimeWarnings) : IKeyedLocks
{
    private readonly KeyedAsyncLock<string> _locks = new();

    public async ValueTask<CatgaResult<T>> RunAsync<T>(
        LockKeyReader reader,
        object message,
        Type messageType,
        Func<CancellationToken, ValueTask<CatgaResult<T>>> work,
        CancellationToken cancellationToken)
    {
        string key = reader.Read(message);
        if (key.Length == 0)
        {
            runtimeWarnings.Warn(
                WarningCode.EmptyKey,
                $"A {messageType.Name} has no key for [OneAtATime]. All such messages wait for each other.");
        }

        HandlerContext around = commands.Context;
        HeldKeyLock? outer = around.HeldLock is { HasEnded: false } running ? running : null;

        // Handlers that already hold a key or a transaction could deadlock here, so they do not wait. A database
        // detects the deadlock, and the replicated store retries one of their transactions.
        using KeyedAsyncLock<string>.Ticket? ticket =
            outer is null && around.Transaction is null ? _locks.Enqueue(key) : null;
        if (ticket is not null)
        {
            // Nothing has happened yet, so the next leader can run the command if this one stops leading meanwhile.
            commands.FindOwn(messageType, isNested: false)?.Reach(CommandProgress.InTransaction);
            await ticket.Acquired.WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        HeldKeyLock held = new(key, messageType, outer);
        commands.Context = around with { HeldLock = held };
        try
        {
            return await work(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            held.HasEnded = true;
        }
    }
}
