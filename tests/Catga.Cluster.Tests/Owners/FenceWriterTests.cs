using System.Collections.Concurrent;
using Catga.Cluster.KeyedTasks;
using Catga.TestKit.Clocks;
using Catga.TestKit.Waiting;

namespace Catga.Cluster.Tests.Owners;

/// <summary>All slots are in use at first, so the fences of a test wait together until it frees one.</summary>
public sealed class FenceWriterTests : IDisposable
{
    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _slots = new(0);
    private readonly FakeTimeProvider _clock = new();
    private readonly ScriptedFences _store = new();
    private readonly FenceWriter _writer;

    public FenceWriterTests() => _writer = new(_store, _slots, RemovalTimeout, _clock);

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public void Dispose() => _slots.Dispose();

    [Fact]
    public async Task A_single_fence_is_stored_at_once()
    {
        _slots.Release();

        Assert.Null(await RaiseAsync("a", TestToken).InTimeAsync());

        Assert.Equal([1], _store.Calls);
    }

    [Fact]
    public async Task Fences_that_wait_at_the_same_time_share_calls()
    {
        Task[] raising = [.. Enumerable.Range(0, FenceWriter.MaxPerBatch + 2).Select(key => RaiseAsync($"{key}", TestToken))];

        _slots.Release();
        await Task.WhenAll(raising).InTimeAsync();

        Assert.Equal([FenceWriter.MaxPerBatch, 2], _store.Calls);
    }

    [Fact]
    public async Task A_locked_fence_delays_neither_its_batch_nor_the_next_one()
    {
        (Task<CatgaError?> locked, Task<CatgaError?> free) = (RaiseAsync(ScriptedFences.Locked, TestToken), RaiseAsync("a", TestToken));

        _slots.Release(2);

        Assert.Null(await free.InTimeAsync());
        Assert.Null(await RaiseAsync("b", TestToken).InTimeAsync());
        Assert.False(locked.IsCompleted);
        _store.Unlocked.SetResult();
        Assert.Null(await locked.InTimeAsync());
    }

    [Fact]
    public async Task A_fence_that_is_canceled_in_a_batch_is_removed_and_the_others_are_stored()
    {
        using CancellationTokenSource leaving = new();
        TaskCompletionSource response = new();
        _store.BeforeBatch = (_, token) => response.Task.WaitAsync(token);
        (Task canceled, Task<CatgaError?> other) = (RaiseAsync("a", leaving.Token), RaiseAsync("b", TestToken));
        _slots.Release();
        await Poll.UntilAsync("the batch has begun", () => !_store.Calls.IsEmpty);

        await leaving.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled.InTimeAsync());
        response.SetResult();

        Assert.Null(await other.InTimeAsync());
        await Poll.UntilAsync("the canceled fence is removed", () => _store.Stored.Keys.SequenceEqual(["b"]));
    }

    [Fact]
    public async Task A_batch_frees_its_slot_when_all_of_its_fences_are_canceled()
    {
        using CancellationTokenSource leaving = new();
        _store.BeforeBatch = (_, token) => _store.Calls.Count == 1 ? Task.Delay(Timeout.Infinite, token) : Task.CompletedTask;
        Task canceled = Task.WhenAll(RaiseAsync("a", leaving.Token), RaiseAsync("b", leaving.Token));
        _slots.Release();
        await Poll.UntilAsync("the batch has begun", () => !_store.Calls.IsEmpty);

        await leaving.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => canceled.InTimeAsync());
        Assert.Null(await RaiseAsync("c", TestToken).InTimeAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Fences_are_removed_even_after_their_callers_have_stopped_waiting(bool doBatchesFail)
    {
        string[] keys = [.. Enumerable.Range(0, FenceWriter.MaxPerBatch + 2).Select(key => $"{key}")];
        Array.ForEach(keys, key => _store.Stored[key] = 1);
        _store.BeforeBatch = (_, _) => doBatchesFail ? throw new IOException("The statement has failed.") : Task.CompletedTask;
        Task removing = Task.WhenAll(keys.Select(key => _writer.RemoveAsync(new("task", key, 1))));

        _clock.Advance(RemovalTimeout);
        await removing.InTimeAsync();
        _slots.Release();

        await Poll.UntilAsync("all fences are removed", () => _store.Stored.IsEmpty);
        Assert.Equal(doBatchesFail ? keys.Length : 0, _store.Calls.Count(size => size == 1));
    }

    private Task<CatgaError?> RaiseAsync(string key, CancellationToken cancellationToken) =>
        _writer.RaiseAsync(new("task", key, 1), failures: 0, cancellationToken);
}

/// <summary>A store whose calls a test can delay or fail.</summary>
internal sealed class ScriptedFences : IKeyFences
{
    /// <summary>The key whose former owner is committing until <see cref="Unlocked"/> completes.</summary>
    public const string Locked = "locked";

    public TaskCompletionSource Unlocked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ConcurrentDictionary<string, long> Stored { get; } = new();

    /// <summary>The number of fences in each call.</summary>
    public ConcurrentQueue<int> Calls { get; } = new();

    public Func<IReadOnlyList<KeyFence>, CancellationToken, Task> BeforeBatch { get; set; } = (_, _) => Task.CompletedTask;

    public async Task<CatgaError?> RaiseAsync(KeyFence fence, CancellationToken cancellationToken)
    {
        Calls.Enqueue(1);
        if (fence.Key == Locked)
            await Unlocked.Task.WaitAsync(cancellationToken);
        Stored[fence.Key] = fence.Token;
        return null;
    }

    public Task RemoveAsync(KeyFence fence, CancellationToken cancellationToken)
    {
        Calls.Enqueue(1);
        Stored.TryRemove(new(fence.Key, fence.Token));
        return Task.CompletedTask;
    }

    public async Task<bool[]> TryRaiseAllAsync(IReadOnlyList<KeyFence> fences, CancellationToken cancellationToken)
    {
        Calls.Enqueue(fences.Count);
        await BeforeBatch(fences, cancellationToken);
        return [.. fences.Select(fence => fence.Key != Locked && Stored.TryAdd(fence.Key, fence.Token))];
    }

    public async Task<bool[]> TryRemoveAllAsync(IReadOnlyList<KeyFence> fences, CancellationToken cancellationToken)
    {
        Calls.Enqueue(fences.Count);
        await BeforeBatch(fences, cancellationToken);
        return [.. fences.Select(fence => Stored.TryRemove(new(fence.Key, fence.Token)))];
    }
}
