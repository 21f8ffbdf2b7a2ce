using Catga.Background;
using Catga.Cluster.Locks;

namespace Catga.Cluster.KeyedTasks;

/// <summary>Stores and removes fences, with one call to the store for all that wait at the same time.</summary>
/// <remarks>
/// A batch skips a fence that it cannot change at once, such as one whose former owner is committing. That fence then
/// gets a separate call, so the others do not wait for it.
/// </remarks>
internal sealed class FenceWriter
{
    /// <summary>With two parameters per fence, a statement stays far below the limit of every database.</summary>
    public const int MaxPerBatch = 250;

    // One bad key can fail a batch, so a fence then gets a separate call. But a leader change fails a batch too, and
    // must not turn all batches into single calls.
    private const int BatchAttempts = 2;

    private readonly IKeyFences _store;
    private readonly SemaphoreSlim _slots;
    private readonly TimeSpan _removalTimeout;
    private readonly TimeProvider _clock;
    private readonly CallBatcher<KeyFence, Raised> _raises;
    private readonly CallBatcher<KeyFence, Raised> _singleRaises;
    private readonly CallBatcher<KeyFence, bool> _removals;
    private readonly CallBatcher<KeyFence, bool> _singleRemovals;

    /// <summary>Creates a writer.</summary>
    /// <param name="store">The store.</param>
    /// <param name="slots">Limits the concurrent calls to the store.</param>
    /// <param name="removalTimeout">How long one call that removes fences can take, and a caller waits.</param>
    /// <param name="clock">The clock of this node.</param>
    public FenceWriter(IKeyFences store, SemaphoreSlim slots, TimeSpan removalTimeout, TimeProvider clock)
    {
        _store = store;
        _slots = slots;
        _removalTimeout = removalTimeout;
        _clock = clock;
        (_raises, _singleRaises) = (new(MaxPerBatch, slots, RaiseAllAsync), new(1, slots, RaiseAllAsync));
        (_removals, _singleRemovals) = (new(MaxPerBatch, slots, RemoveAllAsync), new(1, slots, RemoveAllAsync));
    }

    /// <summary>The number of tokens that wait for a free slot.</summary>
    public int WaitingRaises => _raises.WaitingCount + _singleRaises.WaitingCount;

    /// <summary>Stores the token of a new holder. After an exception, the holder must get a new token.</summary>
    /// <param name="fence">The key and its token.</param>
    /// <param name="failures">How often this method has thrown an exception for the holder.</param>
    /// <param name="cancellationToken">Canceled when the holder no longer wants the key.</param>
    /// <returns>Null when the token is stored; otherwise the reason.</returns>
    public async Task<CatgaError?> RaiseAsync(KeyFence fence, int failures, CancellationToken cancellationToken)
    {
        // If a fence has failed by itself too, the store is probably down, so the holder returns to batches.
        bool isAlone = failures % (BatchAttempts + 1) == BatchAttempts;
        Task<CatgaError?> raising = StoreAsync(fence, isAlone, cancellationToken);
        try
        {
            return await raising.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The batch continues for its other fences, and stores this one too.
            _ = RemoveAfterAsync(raising, fence);
            throw;
        }
    }

    /// <summary>Stores the token of a keyed task. Its fence outlives the holder, even after a cancellation.</summary>
    /// <returns>Null when the token is stored; otherwise the reason.</returns>
    public async Task<CatgaError?> RaiseAloneAsync(KeyFence fence, CancellationToken cancellationToken)
    {
        await _slots.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            return await _store.RaiseAsync(fence, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _slots.Release();
        }
    }

    /// <summary>Removes a fence. If that takes too long, the call returns, and the removal continues.</summary>
    public async Task RemoveAsync(KeyFence fence) =>
        await RemoveAfterAsync(Task.CompletedTask, fence).WaitAsync(_removalTimeout, _clock, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private async Task<CatgaError?> StoreAsync(KeyFence fence, bool isAlone, CancellationToken cancellationToken)
    {
        Raised raised = isAlone ? default : await _raises.AddAsync(fence, cancellationToken).ConfigureAwait(false);
        if (!raised.IsDecided)
            raised = await _singleRaises.AddAsync(fence, cancellationToken).ConfigureAwait(false);
        return raised.Refusal;
    }

    private async Task RemoveAfterAsync(Task raising, KeyFence fence)
    {
        await raising.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        for (int attempt = 0; attempt < BatchAttempts; attempt++)
        {
            if (await _removals.AddAsync(fence, CancellationToken.None).ConfigureAwait(false))
                return;
        }

        await _singleRemovals.AddAsync(fence, CancellationToken.None).ConfigureAwait(false);
    }

    private async Task<Raised[]> RaiseAllAsync(KeyFence[] fences, CancellationToken cancellationToken) =>
        fences is [var only]
            ? [new(IsDecided: true, await _store.RaiseAsync(only, cancellationToken).ConfigureAwait(false))]
            : Array.ConvertAll(
                await _store.TryRaiseAllAsync(fences, cancellationToken).ConfigureAwait(false),
                static isStored => new Raised(isStored, Refusal: null));

    /// <summary>Returns false for each fence that needs another attempt.</summary>
    private async Task<bool[]> RemoveAllAsync(KeyFence[] fences, CancellationToken cancellationToken)
    {
        using TimeLimit limit = new(_removalTimeout, _clock, cancellationToken);
        try
        {
            if (fences is not [var only])
                return await _store.TryRemoveAllAsync(fences, limit.Token).ConfigureAwait(false);

            await _store.RemoveAsync(only, limit.Token).ConfigureAwait(false);
            return [true];
        }
        catch (Exception)
        {
            // A leftover fence only wastes storage, so a fence that has failed by itself is not tried again.
            return Array.ConvertAll(fences, _ => fences.Length == 1);
        }
    }

    private readonly record struct Raised(bool IsDecided, CatgaError? Refusal);
}
