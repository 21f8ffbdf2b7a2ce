namespace Catga.Cluster.Locks;

/// <summary>Makes one call for all items that have waited for a free slot. An item never waits for others.</summary>
/// <remarks>A call runs in the execution context of one of its callers, so they must not have a transaction.</remarks>
/// <param name="maxSize">The maximum number of items in a call.</param>
/// <param name="slots">Limits the concurrent calls. Batchers that share it take turns.</param>
/// <param name="call">Returns a result for each item. Its token is canceled when those of all items are.</param>
internal sealed class CallBatcher<TItem, TResult>(
    int maxSize, SemaphoreSlim slots, Func<TItem[], CancellationToken, Task<TResult[]>> call)
{
    private readonly Lock _lock = new();
    private readonly Queue<Waiting> _waitingCalls = [];
    private bool _isStarting;

    /// <summary>Creates a batcher that does not share its slots.</summary>
    public CallBatcher(int maxSize, int slots, Func<TItem[], CancellationToken, Task<TResult[]>> call)
        : this(maxSize, new SemaphoreSlim(slots), call)
    {
    }

    /// <summary>The number of items whose call has not begun.</summary>
    public int WaitingCount
    {
        get
        {
            lock (_lock)
                return _waitingCalls.Count;
        }
    }

    /// <summary>Adds an item to the next call.</summary>
    /// <param name="item">The item.</param>
    /// <param name="cancellationToken">Withdraws the item, unless its call has begun.</param>
    /// <returns>A task that completes when the call has ended, or when a withdrawn item is skipped.</returns>
    public Task<TResult> AddAsync(TItem item, CancellationToken cancellationToken)
    {
        Waiting added = new(item, cancellationToken);
        bool isFirst;
        lock (_lock)
        {
            _waitingCalls.Enqueue(added);
            isFirst = !_isStarting;
            _isStarting = true;
        }

        if (isFirst)
            _ = StartAllAsync();
        return added.Task;
    }

    private async Task StartAllAsync()
    {
        for (bool hasMore = true; hasMore;)
        {
            await slots.WaitAsync(CancellationToken.None).ConfigureAwait(false);
            List<Waiting> batch = [];
            lock (_lock)
            {
                while (batch.Count < maxSize && _waitingCalls.TryDequeue(out Waiting? next))
                {
                    if (!next.TryCancel())
                        batch.Add(next);
                }

                hasMore = _isStarting = _waitingCalls.Count > 0;
            }

            _ = CompleteAsync(batch);
        }
    }

    private async Task CompleteAsync(List<Waiting> batch)
    {
        try
        {
            TResult[] results = await CallAsync(batch).ConfigureAwait(false);
            for (int index = 0; index < batch.Count; index++)
                batch[index].SetResult(results[index]);
        }
        catch (Exception failure)
        {
            foreach (Waiting each in batch.Where(each => !each.TryCancel()))
                each.TrySetException(failure);
        }
    }

    private async Task<TResult[]> CallAsync(List<Waiting> batch)
    {
        using CancellationTokenSource abandoned = new();
        int callers = batch.Count;
        List<CancellationTokenRegistration> links =
            batch.ConvertAll(each => each.Token.UnsafeRegister(Leave, state: null));
        try
        {
            return batch.Count == 0
                ? []
                : await call([.. batch.Select(each => each.Item)], abandoned.Token).ConfigureAwait(false);
        }
        finally
        {
            links.ForEach(link => link.Dispose());
            slots.Release();
        }

        void Leave(object? state)
        {
            if (Interlocked.Decrement(ref callers) == 0)
                abandoned.Cancel();
        }
    }

    private sealed class Waiting(TItem item, CancellationToken cancellationToken)
        : TaskCompletionSource<TResult>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public TItem Item => item;

        public CancellationToken Token => cancellationToken;

        public bool TryCancel() => Token.IsCancellationRequested && TrySetCanceled(Token);
    }
}
