using System.Runtime.CompilerServices;
using Catga.Background;
using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Recovery;
using Catga.Raft.Identity;
using Catga.Store.Adapters;
using Catga.Store.Machine;
using Catga.Store.State;
using Catga.Store.Transactions;

namespace Catga.Store;

/// <summary>The replicated store on the log of this node.</summary>
internal sealed class ReplicatedStore(
    StoreLogClient log,
    StoreTransactionRunner runner,
    AmbientStoreTransaction current,
    IStoreSerializer serializer,
    IOptions<StoreOptions> options,
    TimeProvider clock)
    : IReplicatedStore
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    internal AmbientStoreTransaction Current => current;

    public async ValueTask<CatgaResult<IStoreReader>> ReadAsync(
        ReadConsistency consistency = ReadConsistency.Linearizable, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return await log.WaitForReadAsync(consistency, cancellationToken).ConfigureAwait(false) is { } refusal
            ? refusal
            : new StoreReader(log.State, serializer, options.Value);
    }

    public ValueTask<CatgaResult<T>> TransactAsync<T>(
        Func<IStoreTransaction, CancellationToken, ValueTask<CatgaResult<T>>> work,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        return runner.RunAsync<T>(work, cancellationToken);
    }

    public async IAsyncEnumerable<StoreChange<T>> WatchAsync<T>(
        string prefix, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        // The watcher starts before the existing entries are read, so no change is missed. Changes that the entries
        // already contain are skipped.
        byte[] start = StoreKeys.OfPrefix(prefix);
        using StoreWatchers.Watcher watcher = log.Machine.Watchers.Add(start);
        StoreState state = log.State;
        foreach (StoredRecord record in state[StoreTable.Entries].Prefix(start))
        {
            if (!StoreKeys.IsHidden(record.Key, start))
                yield return CreateChange<T>(record.Key, record.Value, record.Version);
        }

        await foreach ((long index, byte[] key, byte[]? value) in
            watcher.Changes.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
        {
            if (index <= state.Counters.Index)
                continue;
            yield return value is not null
                ? CreateChange<T>(key, value, index)
                : new StoreChange<T>(StoreKeys.Text(key), default, IsDeleted: true, index);
        }
    }

    public async IAsyncEnumerable<IReadOnlyList<StoreChange<T>>> MirrorAsync<T>(
        string prefix, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        StoreMirror mirror = new(StoreKeys.OfPrefix(prefix));

        // A node that has just started has not applied its log yet, so its entries are not a complete copy.
        while (await log.ConfirmReadAsync(ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false)
            is not null)
        {
            await Task.Delay(RetryInterval, clock.Real(), cancellationToken).ConfigureAwait(false);
        }

        log.Machine.Mirrors.Add(mirror);
        try
        {
            for (bool isFirst = true; ; isFirst = false)
            {
                cancellationToken.ThrowIfCancellationRequested();
                Task changed = mirror.Changed.Next;
                List<StoreChange<T>> batch = log.Machine.Mirrors.TakeBatch<T>(mirror, serializer);
                if (isFirst || batch.Count > 0)
                    yield return batch;
                await changed.WaitAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            log.Machine.Mirrors.Remove(mirror);
        }
    }

    public async ValueTask<CatgaResult<long>> BackUpAsync(
        Stream destination, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(destination);
        CatgaError? refusal =
            await log.WaitForReadAsync(ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false);
        if (refusal is not null)
            return refusal;

        StoreState state = log.State;
        RaftHostStatus status = log.Status;
        using StoreSnapshot snapshot = new(state);
        LogIndex index = new(state.Counters.Index);
        await Task.Run(
            () => RaftBackup.Write(status, snapshot, index, clock.GetUtcNow(), destination), cancellationToken)
            .ConfigureAwait(false);
        return index.Value;
    }

    private StoreChange<T> CreateChange<T>(ReadOnlySpan<byte> key, ReadOnlyMemory<byte> value, long version) =>
        new(StoreKeys.Text(key), serializer.Deserialize<T>(value.Span), IsDeleted: false, version);
}
