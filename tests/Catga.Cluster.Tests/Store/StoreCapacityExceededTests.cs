using Catga.Inbox;
using Catga.Store;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.Cluster.Tests.Store;

/// <summary>A store that has reached its limit.</summary>
public sealed class StoreCapacityExceededTests
{
    private const int PieceBytes = 10_000;

    [Fact]
    public async Task A_store_that_is_nine_tenths_full_refuses_new_entries_but_accepts_changes()
    {
        using TestStore store = await OpenFullAsync();

        CatgaResult<Unit> added = await store.Transact(transaction => transaction.Put("new", "x"));
        CatgaResult<Unit> changed = await store.Transact(transaction => transaction.Put("key1", Piece(2 * PieceBytes)));
        CatgaResult<Unit> moved = await store.Transact(transaction =>
        {
            transaction.Delete("key2");
            transaction.Put("moved", Piece(2 * PieceBytes));
        });

        Assert.Equal(CatgaErrorCodes.Unavailable, added.Error?.Code);
        Assert.True(changed.IsSuccess);
        Assert.True(moved.IsSuccess);
    }

    [Fact]
    public async Task In_a_full_store_entries_can_be_deleted_and_consumers_of_the_outbox_can_write()
    {
        using TestStore store = await OpenFullAsync();
        int grown = 0;
        while ((await store.Transact(transaction => transaction.Put($"key{grown}", Piece(2 * PieceBytes)))).IsSuccess)
            grown++;

        CatgaResult<Unit> consumed = await WriteAsConsumerAsync(store);
        CatgaResult<Unit> deleted = await store.Transact(transaction => transaction.Delete("key0"));

        Assert.InRange(grown, 9, 12);
        Assert.True(consumed.IsSuccess);
        Assert.True(deleted.IsSuccess);
    }

    [Fact]
    public async Task Expired_replies_are_removed_before_a_transaction_is_refused()
    {
        using TestStore store = Open();
        IInboxStore inbox = store.Get<IInboxStore>();
        int keys = 0;
        while (await TryRecordAsync(inbox))
            keys++;
        CatgaResult<Unit> full = await store.Transact(transaction => transaction.Put("new", "x"));

        store.Clock.Advance(TimeSpan.FromDays(1));
        int entries = await FillAsync(store);

        Assert.Equal(CatgaErrorCodes.Unavailable, full.Error?.Code);
        Assert.InRange(keys, 90, 105);
        Assert.InRange(entries, 90, 95);
    }

    [Fact]
    public async Task The_health_check_warns_when_the_store_is_almost_full()
    {
        using TestStore store = Open(services => services.AddLogging().AddHealthChecks());
        HealthCheckService health = store.Get<HealthCheckService>();

        HealthReport empty = await health.CheckHealthAsync(TestStore.TestToken);
        await FillAsync(store);
        HealthReport full = await health.CheckHealthAsync(TestStore.TestToken);

        Assert.Equal(HealthStatus.Healthy, empty.Status);
        Assert.Equal(HealthStatus.Degraded, full.Status);
        Assert.Contains("% of StoreOptions.MaxStoreBytes", full.Entries["store"].Description);
    }

    private static TestStore Open(Action<IServiceCollection>? more = null) =>
        new(configure: options => options.MaxStoreBytes = 1024 * 1024, more: more);

    private static async Task<TestStore> OpenFullAsync()
    {
        TestStore store = Open();
        await FillAsync(store);

        // Now there is no space for the smallest entry.
        for (int i = 0; (await store.Transact(transaction => transaction.Put($"small{i}", "x"))).IsSuccess; i++)
        {
        }

        return store;
    }

    /// <summary>Writes entries until one is refused.</summary>
    /// <returns>How many were written.</returns>
    private static async Task<int> FillAsync(TestStore store)
    {
        int written = 0;
        while ((await store.Transact(transaction => transaction.Put($"key{written}", Piece(PieceBytes)))).IsSuccess)
            written++;
        return written;
    }

    // The relay also sets this value before it calls a consumer. It applies until this method returns.
    private static async Task<CatgaResult<Unit>> WriteAsConsumerAsync(TestStore store)
    {
        store.Get<CommandScope>().ServesOutbox = true;
        return await store.Transact(transaction => transaction.Put("projection", Piece(PieceBytes)));
    }

    private static async Task<bool> TryRecordAsync(IInboxStore inbox)
    {
        InboxKey key = new("shop.pay", Guid.NewGuid());
        await inbox.BeginAsync<string>(key, TestStore.TestToken);
        try
        {
            await inbox.RecordAsync<string>(key, Piece(PieceBytes), TestStore.TestToken);
            return true;
        }
        catch (StoreException refused) when (refused.Error.Code == CatgaErrorCodes.Unavailable)
        {
            await inbox.AbandonAsync(key, TestStore.TestToken);
            return false;
        }
    }

    private static string Piece(int bytes) => new('x', bytes);
}
