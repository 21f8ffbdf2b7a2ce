using Catga.Store;

namespace Catga.Cluster.Tests.Store;

public sealed class StoreChangeWatcherTests : IDisposable
{
    private readonly TestStore _store = new();

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public void Dispose() => _store.Dispose();

    [Fact(Timeout = 120_000)]
    public async Task A_watcher_gets_the_existing_entries_and_then_each_change()
    {
        await _store.Transact(transaction => transaction.Put("w/a", "1"));
        await using IAsyncEnumerator<StoreChange<string>> watch =
            _store.Store.WatchAsync<string>("w/", TestToken).GetAsyncEnumerator(TestToken);
        Assert.True(await watch.MoveNextAsync());
        Assert.Equal(new StoreChange<string>("w/a", "1", IsDeleted: false, 1), watch.Current);

        await _store.Transact(transaction =>
        {
            transaction.Put("w/b", "2");
            transaction.Put("elsewhere", "3");
        });
        await _store.Transact(transaction => transaction.Delete("w/a"));

        Assert.True(await watch.MoveNextAsync());
        Assert.Equal(new StoreChange<string>("w/b", "2", IsDeleted: false, 2), watch.Current);
        Assert.True(await watch.MoveNextAsync());
        Assert.Equal(new StoreChange<string>("w/a", null, IsDeleted: true, 3), watch.Current);
    }

    [Fact(Timeout = 120_000)]
    public async Task A_watcher_that_is_too_slow_gets_an_exception_and_delays_no_transaction()
    {
        await _store.Transact(transaction => transaction.Put("w/a", "0"));
        await using IAsyncEnumerator<StoreChange<string>> watch =
            _store.Store.WatchAsync<string>("w/", TestToken).GetAsyncEnumerator(TestToken);
        await watch.MoveNextAsync();

        for (int i = 0; i < 2_000; i++)
            await _store.Transact(transaction => transaction.Put("w/a", $"{i}"));

        await Assert.ThrowsAsync<WatchLostException>(async () =>
        {
            while (await watch.MoveNextAsync())
                Assert.StartsWith("w/", watch.Current.Key);
        });
    }

    [Fact(Timeout = 120_000)]
    public async Task Watching_ends_when_the_node_loads_a_snapshot()
    {
        await using IAsyncEnumerator<StoreChange<string>> watch =
            _store.Store.WatchAsync<string>("w/", TestToken).GetAsyncEnumerator(TestToken);
        Task<bool> next = watch.MoveNextAsync().AsTask();

        _store.Machine.Restore(new MemoryStream(TestStore.SnapshotOf(_store.Machine)));

        await Assert.ThrowsAsync<WatchLostException>(() => next);
    }
}
