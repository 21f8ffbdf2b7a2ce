using Catga.Raft;
using Catga.Raft.Hosting;
using Catga.Raft.Identity;
using Catga.Store;

namespace Catga.Cluster.Tests.Store;

public sealed class TransactionBehaviorTests : IDisposable
{
    private readonly TestStore _store = StoreTestApplication.Open();

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task The_changes_the_messages_and_the_recorded_reply_are_one_entry_of_the_log()
    {
        CatgaResult<string> reply = await StoreTestApplication.Buy(_store, new Buy(Guid.NewGuid(), "tea"));

        Assert.Equal("sold 1", reply.Value);
        Assert.Single(_store.Log.Commands);
        Assert.Equal(typeof(Bought).FullName, Assert.Single(await StoreTestApplication.Told(_store)));
    }

    [Fact]
    public async Task A_repeat_gets_the_recorded_reply_and_changes_nothing()
    {
        Buy command = new(Guid.NewGuid(), "tea");
        await StoreTestApplication.Buy(_store, command);

        CatgaResult<string> repeat = await StoreTestApplication.Buy(_store, command);

        Assert.Equal("sold 1", repeat.Value);
        Assert.Single(_store.Log.Commands);
    }

    [Fact]
    public async Task The_same_id_with_different_content_is_refused()
    {
        Guid id = Guid.NewGuid();
        await StoreTestApplication.Buy(_store, new Buy(id, "tea"));

        CatgaResult<string> other = await StoreTestApplication.Buy(_store, new Buy(id, "coffee"));

        Assert.Equal(ClusterErrorCodes.IdReused, other.Error?.Code);
        Assert.Single(_store.Log.Commands);
    }

    [Fact(Timeout = 120_000)]
    public async Task A_repeat_waits_for_the_reply_of_the_first_message()
    {
        TaskCompletionSource gate = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Buy command = new(Guid.NewGuid(), "tea")
        {
            Then = async _ =>
            {
                await gate.Task;
                return "first";
            },
        };
        Task<CatgaResult<string>> first = StoreTestApplication.Buy(_store, command);
        Task<CatgaResult<string>> repeat = StoreTestApplication.Buy(_store, command);

        gate.SetResult();

        Assert.Equal("first", (await first).Value);
        Assert.Equal("first", (await repeat).Value);
        Assert.Single(_store.Log.Commands);
    }

    [Fact]
    public async Task An_error_of_the_handler_is_recorded_and_its_changes_and_messages_are_undone()
    {
        int runs = 0;
        Buy command = new(Guid.NewGuid(), "tea")
        {
            Then = _ =>
            {
                runs++;
                return Task.FromResult<CatgaResult<string>>(CatgaError.Conflict("Sold out."));
            },
        };

        CatgaResult<string> first = await StoreTestApplication.Buy(_store, command);
        CatgaResult<string> repeat = await StoreTestApplication.Buy(_store, command);

        Assert.Equal("Sold out.", first.Error?.Message);
        Assert.Equal("Sold out.", repeat.Error?.Message);
        Assert.Equal(1, runs);
        Assert.Equal("0", (await _store.Get<IMediator>().SendAsync(new Glance("tea"), TestToken)).Value);
        Assert.Empty(await StoreTestApplication.Told(_store));
    }

    [Fact]
    public async Task An_exception_is_not_recorded_and_a_repeat_runs_the_handler_again()
    {
        Guid id = Guid.NewGuid();

        await Assert.ThrowsAsync<TimeoutException>(
            () => StoreTestApplication.Buy(_store, new Buy(id, "tea") { Then = _ => throw new TimeoutException() }));

        Assert.Empty(_store.Log.Commands);
        Assert.Equal("sold 1", (await StoreTestApplication.Buy(_store, new Buy(id, "tea"))).Value);
    }

    [Fact]
    public async Task After_a_conflict_the_handler_runs_again_and_its_first_messages_are_discarded()
    {
        int runs = 0;
        Buy command = new(Guid.NewGuid(), "tea")
        {
            Then = async transaction =>
            {
                if (++runs == 1)
                    await _store.Transact(other => other.Put("tea", 41));
                return $"sold {transaction.Get<int>("tea")}";
            },
        };

        CatgaResult<string> reply = await StoreTestApplication.Buy(_store, command);

        Assert.Equal("sold 42", reply.Value);
        Assert.Equal(2, runs);
        Assert.Single(await StoreTestApplication.Told(_store));
    }

    [Fact]
    public async Task After_too_many_conflicts_nothing_is_changed_or_recorded()
    {
        Guid id = Guid.NewGuid();
        int other = 0;
        Buy command = new(id, "tea")
        {
            Then = async _ =>
            {
                await _store.Transact(transaction => transaction.Put("tea", ++other));
                return "never";
            },
        };

        CatgaResult<string> refusal = await StoreTestApplication.Buy(_store, command);

        Assert.Equal(CatgaErrorCodes.Conflict, refusal.Error?.Code);
        Assert.Empty(await StoreTestApplication.Told(_store));
        Assert.Equal("sold 9", (await StoreTestApplication.Buy(_store, new Buy(id, "tea"))).Value);
    }

    [Fact]
    public async Task After_a_lost_response_a_repeat_gets_the_recorded_reply()
    {
        Buy command = new(Guid.NewGuid(), "tea");
        _store.Log.LosesAnswers = true;
        CatgaResult<string> unknown = await StoreTestApplication.Buy(_store, command);
        _store.Log.LosesAnswers = false;

        CatgaResult<string> repeat = await StoreTestApplication.Buy(_store, command);

        Assert.Equal("catga.outcome_unknown", unknown.Error?.Code);
        Assert.Equal("sold 1", repeat.Value);
        Assert.Single(_store.Log.Commands);
    }

    [Fact]
    public async Task If_two_leaders_handle_the_same_message_at_the_same_time_only_one_of_them_changes_data()
    {
        // The entry of the other leader is written to the log while the handler of this node runs.
        Guid id = Guid.NewGuid();
        using TestStore other = StoreTestApplication.Open();
        await StoreTestApplication.Buy(other, new Buy(id, "tea"));
        byte[] entry = Assert.Single(other.Log.Commands);
        bool came = false;
        _store.Log.Before = _ =>
        {
            if (!came)
                _store.Log.Append(entry);
            came = true;
            return ValueTask.FromResult<Refusal?>(null);
        };

        CatgaResult<string> reply = await StoreTestApplication.Buy(_store, new Buy(id, "tea"));

        Assert.Equal("sold 1", reply.Value);
        Assert.Equal("1", (await _store.Get<IMediator>().SendAsync(new Look("tea"), TestToken)).Value);
        Assert.Single(await StoreTestApplication.Told(_store));
    }

    [Fact]
    public async Task A_message_that_the_log_refuses_can_be_sent_again()
    {
        Buy command = new(Guid.NewGuid(), "tea");
        _store.Log.Before = _ => ValueTask.FromResult<Refusal?>(new(RefusalReason.Busy, null, new Term(1)));
        CatgaResult<string> refused = await StoreTestApplication.Buy(_store, command);
        _store.Log.Before = _ => ValueTask.FromResult<Refusal?>(null);

        CatgaResult<string> again = await StoreTestApplication.Buy(_store, command);

        Assert.Equal(CatgaErrorCodes.Unavailable, refused.Error?.Code);
        Assert.Equal("sold 1", again.Value);
    }

    [Fact]
    public async Task A_cancellation_after_the_handler_has_succeeded_does_not_stop_the_commit()
    {
        using CancellationTokenSource stop = new();
        _store.Log.Before = async cancellationToken =>
        {
            await stop.CancelAsync();
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        };

        CatgaResult<string> sold = await StoreTestApplication.Buy(_store, new Buy(Guid.NewGuid(), "tea"), stop.Token);

        Assert.Equal("sold 1", sold.Value);
        Assert.Single(await StoreTestApplication.Told(_store));
    }

    [Fact]
    public async Task A_reply_that_is_too_large_undoes_the_transaction()
    {
        using TestStore store = StoreTestApplication.Open(options => options.MaxReplyBytes = 100);

        CatgaResult<string> refused = await StoreTestApplication.Buy(
            store, new Buy(Guid.NewGuid(), "tea") { Then = _ => Task.FromResult<CatgaResult<string>>(new string('x', 200)) });

        Assert.Equal("catga.too_large", refused.Error?.Code);
        Assert.Contains("MaxReplyBytes allows 100", refused.Error?.Message);
        Assert.Empty(store.Log.Commands);
    }

    [Fact]
    public async Task The_attribute_of_a_query_decides_whether_a_quorum_is_asked()
    {
        await StoreTestApplication.Buy(_store, new Buy(Guid.NewGuid(), "tea"));
        IMediator mediator = _store.Get<IMediator>();
        long before = _store.Log.ReadIndexes;

        Assert.Equal("1", (await mediator.SendAsync(new Glance("tea"), TestToken)).Value);
        Assert.Equal(before, _store.Log.ReadIndexes);
        Assert.Equal("1", (await mediator.SendAsync(new Look("tea"), TestToken)).Value);
        Assert.Equal(before + 1, _store.Log.ReadIndexes);
    }

    [Fact]
    public void Without_a_transactional_handler_the_exception_explains_what_to_do()
    {
        InvalidOperationException refusal =
            Assert.Throws<InvalidOperationException>(() => _store.Get<IStoreTransaction>().Put("a", 1));

        Assert.Contains("[Transactional]", refusal.Message);
    }
}
