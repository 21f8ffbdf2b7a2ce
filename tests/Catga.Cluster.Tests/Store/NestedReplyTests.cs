using Catga.Store;
using Catga.Store.Machine;
using Catga.Store.State;
using Catga.TestKit.Waiting;

namespace Catga.Cluster.Tests.Store;

/// <summary>A nested command with an ID records its reply in the commit of its sender.</summary>
public sealed class NestedReplyTests : IDisposable
{
    private const int SnapshotVersionOffset = 11;

    private readonly TestStore _store = StoreTestApplication.Open();
    private readonly Buy _tea = new(Guid.NewGuid(), "tea");
    private readonly Buy _milk = new(Guid.NewGuid(), "milk");

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task One_entry_has_all_replies_and_a_repeat_gets_its_own()
    {
        Assert.Equal("sold 1, sold 1, sold 1", (await BuyAsync(Basket(_tea, _milk, _tea))).Value);

        Assert.Equal(("sold 1", "sold 1"), ((await BuyAsync(_tea)).Value, (await BuyAsync(_milk)).Value));
        Assert.Single(_store.Log.Commands);
    }

    [Fact]
    public async Task An_ID_with_other_content_is_refused_in_the_same_transaction() =>
        Assert.Equal($"sold 1, {ClusterErrorCodes.IdReused}", (await BuyAsync(Basket(_tea, _tea with { Sku = "milk" }))).Value);

    [Fact]
    public async Task A_command_with_a_new_ID_in_each_attempt_takes_effect_once()
    {
        int attempts = 0;
        Buy sender = Sender(async () =>
        {
            CatgaResult<string> nested = await BuyAsync(new(Guid.NewGuid(), "tea"));
            if (++attempts == 1)
                await _store.Transact(other => other.Put("basket", 41));
            return nested;
        });

        Assert.Equal(("sold 1", 2), ((await BuyAsync(sender)).Value, attempts));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_failed_sender_leaves_neither_the_effect_nor_the_reply(bool isNested)
    {
        Buy failing = Sender(async () => CatgaError.Invalid((await BuyAsync(_tea)).Value!));
        await BuyAsync(isNested ? Basket(failing) : failing);

        Assert.Equal("sold 1", (await BuyAsync(new(Guid.NewGuid(), "tea"))).Value);
        Assert.Equal("sold 2", (await BuyAsync(_tea)).Value);
    }

    [Fact]
    public async Task Two_senders_with_the_same_IDs_in_opposite_orders_both_succeed()
    {
        TaskCompletionSource[] halfway = [new(), new()];

        CatgaResult<string>[] results = await Task.WhenAll(SendBothAsync(0, _tea, _milk), SendBothAsync(1, _milk, _tea)).InTimeAsync();

        Assert.All(results, result => Assert.Equal("sold 1", result.Value));
        Assert.Equal("sold 2, sold 2", (await BuyAsync(Basket(new(Guid.NewGuid(), "tea"), new(Guid.NewGuid(), "milk")))).Value);

        Task<CatgaResult<string>> SendBothAsync(int number, Buy first, Buy second) => BuyAsync(Sender(async () =>
        {
            await BuyAsync(first);
            halfway[number].TrySetResult();
            await halfway[1 - number].Task;
            return await BuyAsync(second);
        }));
    }

    [Fact]
    public async Task A_command_that_another_transaction_has_recorded_conflicts_without_a_common_key()
    {
        using TestStore formerLeader = StoreTestApplication.Open();
        await StoreTestApplication.Buy(formerLeader, _tea with { Then = _ => Task.FromResult<CatgaResult<string>>(CatgaError.Invalid("No.")) }, TestStore.TestToken);
        int attempts = 0;

        CatgaResult<string> result = await BuyAsync(Sender(async () =>
        {
            CatgaResult<string> nested = await BuyAsync(_tea);
            if (++attempts == 1)
                _store.Log.Append(Assert.Single(formerLeader.Log.Commands));
            return nested;
        }));

        Assert.Equal(("No.", 2), (result.Error?.Message, attempts));
    }

    [Fact]
    public async Task A_handler_cannot_send_its_own_ID()
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => BuyAsync(_tea with { Then = _ => BuyAsync(_tea) }));

        Assert.Empty(_store.Log.Commands);
    }

    [Fact]
    public async Task Snapshots_have_the_second_version_only_until_the_replies_have_expired()
    {
        await BuyAsync(Basket([.. Enumerable.Range(0, 40).Select(_ => new Buy(Guid.NewGuid(), "tea"))]));
        byte[] snapshot = TestStore.SnapshotOf(_store.Machine);
        StoreStateMachine restored = new();
        restored.Restore(new MemoryStream(snapshot));

        _store.Clock.Advance(new StoreOptions().ReplyWindow * 2);
        await BuyAsync(_milk);

        Assert.Equal(snapshot, TestStore.SnapshotOf(restored));
        Assert.Equal((41, 41), (restored.State[StoreTable.Replies].Count, restored.State[StoreTable.ReplyOrder].Count));
        Assert.Equal((1, 1), (_store.Machine.State[StoreTable.Replies].Count, _store.Machine.State[StoreTable.ReplyOrder].Count));
        Assert.Equal((2, 1), (snapshot[SnapshotVersionOffset], TestStore.SnapshotOf(_store.Machine)[SnapshotVersionOffset]));
    }

    private static Buy Sender(Func<Task<CatgaResult<string>>> work) => new(Guid.NewGuid(), "basket") { Then = _ => work() };

    private Buy Basket(params Buy[] items) => Sender(async () =>
    {
        List<string> replies = [];
        foreach (Buy item in items)
            replies.Add((await BuyAsync(item)).Match(reply => reply, error => error.Code));
        return string.Join(", ", replies);
    });

    private Task<CatgaResult<string>> BuyAsync(Buy command) => StoreTestApplication.Buy(_store, command, TestStore.TestToken);
}
