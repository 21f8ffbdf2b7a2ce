using Catga.Jobs;
using Catga.Jobs.Entries;
using Catga.Store.Transactions;

namespace Catga.Store.Adapters;

/// <summary>Stores jobs and their runs in the replicated store. Only the leader can write.</summary>
internal sealed class ReplicatedJobStore(
    IReplicatedStore store, AmbientStoreTransaction current, IOptions<StoreOptions> options, JobSignals? signals = null)
    : OrderedJobStore
{
    // A transaction that returns this error is undone.
    private static readonly CatgaError OutdatedError = CatgaError.Conflict("A job record was changed concurrently.");

    public override bool IsInTransaction => current.Transaction is not null;

    public override TimeSpan ReplyWindow => options.Value.ReplyWindow;

    public override async ValueTask<bool> SaveAsync(JobChanges changes, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(changes);
        if (current.Transaction is { } transaction)
            return TryApply(transaction, changes);

        CatgaResult<Unit> result = await store.TransactAsync<Unit>(
            (attempt, _) =>
            {
                // A busy key of one handler must not delay the scheduling of all runs.
                ((StoreTransaction)attempt).SkipsTurns = true;
                return new(new Entries(attempt).TryApply(changes) ? Unit.Value : OutdatedError);
            },
            cancellationToken).ConfigureAwait(false);
        return result.Error switch
        {
            null => true,
            { Code: CatgaErrorCodes.Conflict } => false,
            { } error => throw new StoreException(error),
        };
    }

    public override void Announce(string queue) => AfterTransaction(() => signals?.Wake(queue));

    public override void AfterTransaction(Action action)
    {
        if (current.Transaction is { } transaction)
            transaction.WhenEnded(action);
        else
            action();
    }

    public override CatgaError? FindRefusal(Exception failure) => (failure as StoreException)?.Error;

    internal override async ValueTask<IReadOnlyList<T>> ReadAsync<T>(
        Func<IOrderedKeyValueView, IEnumerable<T>> query, CancellationToken cancellationToken) =>
        current.Transaction is { } transaction
            ? [.. query(new Entries(transaction))]
            : await ReadCommittedAsync(query, cancellationToken).ConfigureAwait(false);

    internal override async ValueTask<IReadOnlyList<T>> ReadCommittedAsync<T>(
        Func<IOrderedKeyValueView, IEnumerable<T>> query, CancellationToken cancellationToken)
    {
        CatgaResult<IStoreReader> read =
            await store.ReadAsync(ReadConsistency.Lease, cancellationToken).ConfigureAwait(false);
        return read.TryGetValue(out IStoreReader? reader, out CatgaError? error)
            ? [.. query(new Entries(reader))]
            : throw new StoreException(error);
    }

    // The first check records no read, because an outdated one would make the handler run again.
    internal override bool HoldsInTransaction(Func<IOrderedKeyValueView, bool> condition) =>
        current.Transaction is { } transaction
        && condition(new Entries(transaction.Peek())) && condition(new Entries(transaction));

    // A savepoint undoes a partial batch, because one run can be too large, and the handler can continue after that.
    private static bool TryApply(StoreTransaction transaction, JobChanges changes)
    {
        Action? undo = changes.Runs.Count > 1 ? transaction.CreateSavepoint() : null;
        try
        {
            return new Entries(transaction).TryApply(changes);
        }
        catch (StoreException)
        {
            undo?.Invoke();
            throw;
        }
    }

    private sealed class Entries(IStoreReader reader) : IOrderedKeyValueView
    {
        private const int FirstPage = 4;
        private const int LargestPage = 1_024;

        private StoreTransaction Transaction => (StoreTransaction)reader;

        public T? Get<T>(string key)
            where T : class => reader.Get<T>(key);

        public IEnumerable<(string Key, T Value)> Scan<T>(string prefix, string? after = null)
            where T : class
        {
            for (int max = FirstPage; ; max = int.Min(max * 4, LargestPage))
            {
                IReadOnlyList<StoreEntry<T>> page = reader.Scan<T>(prefix, max, after);
                foreach (StoreEntry<T> entry in page)
                    yield return (entry.Key, entry.Value);
                if (page.Count < max)
                    yield break;
                after = page[^1].Key;
            }
        }

        // A record grows as times and errors are added, so its size is checked only when it is created. A key passes
        // from one run of a queue to the next in one transaction, which must have room for both runs.
        public void Put<T>(string key, T value)
            where T : class
        {
            if (value is JobRun { Version: 1, Job: "", IsMoved: false })
                Transaction.Put(key, value, maxTransactionShare: 0.4);
            else if (value is JobRecord { Version: 1 })
                Transaction.Put(key, value);
            else
                Transaction.PutOfAnySize(key, value);
        }

        public void Delete(string key) => Transaction.Delete(key);
    }
}
