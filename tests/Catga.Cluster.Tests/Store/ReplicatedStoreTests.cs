using Catga.Raft;
using Catga.Raft.Hosting;
using Catga.Raft.Identity;
using Catga.Store;

namespace Catga.Cluster.Tests.Store;

public sealed class ReplicatedStoreTests : IDisposable
{
    private readonly TestStore _store = new();

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task Every_node_reads_the_committed_entries_in_the_order_of_their_keys()
    {
        await _store.Transact(transaction =>
        {
            transaction.Put("orders/2", "two");
            transaction.Put("orders/10", "ten");
            transaction.Put("orders/1", "one");
            transaction.Put("other", "none");
        });

        IStoreReader state = (await _store.Store.ReadAsync(cancellationToken: TestToken)).Value;

        Assert.Equal("two", state.Get<string>("orders/2"));
        Assert.Null(state.Get<string>("orders/3"));
        Assert.Equal(["orders/1", "orders/10", "orders/2"], state.Scan<string>("orders/").Select(entry => entry.Key));
        Assert.Equal(["orders/1", "orders/10"], state.Scan<string>("orders/", max: 2).Select(entry => entry.Key));
        Assert.Equal(["orders/2"], state.Scan<string>("orders/", after: "orders/10").Select(entry => entry.Key));
    }

    [Fact]
    public async Task A_transaction_is_one_entry_of_the_log()
    {
        await _store.Transact(transaction =>
        {
            transaction.Put("a", "1");
            transaction.Put("b", "2");
        });

        Assert.Single(_store.Log.Commands);
    }

    [Fact]
    public async Task A_transaction_reads_its_own_changes_and_others_read_them_after_the_commit()
    {
        await _store.Transact(transaction => transaction.Put("a", "old"));

        await _store.Store.TransactAsync<Unit>(
            async (transaction, _) =>
            {
                transaction.Put("a", "new");
                transaction.Put("b", "more");
                Assert.Equal("new", transaction.Get<string>("a"));
                Assert.Equal(["new", "more"], transaction.Scan<string>("").Select(entry => entry.Value));
                Assert.Equal("old", await _store.Read("a"));
                return CatgaResult.Success();
            },
            TestToken);

        Assert.Equal("new", await _store.Read("a"));
    }

    [Fact]
    public async Task A_transaction_runs_again_if_another_one_has_changed_an_entry_that_it_read()
    {
        await _store.Transact(transaction => transaction.Put("a", "1"));
        int runs = 0;

        await _store.Store.TransactAsync<Unit>(
            async (transaction, _) =>
            {
                string? seen = transaction.Get<string>("a");
                if (++runs == 1)
                    await _store.Transact(other => other.Put("a", "2"));
                transaction.Put("b", seen + "!");
                return CatgaResult.Success();
            },
            TestToken);

        Assert.Equal(2, runs);
        Assert.Equal("2!", await _store.Read("b"));
    }

    [Fact]
    public async Task New_entries_conflict_with_reads_of_a_missing_key_and_with_scans()
    {
        int runs = 0;
        await _store.Store.TransactAsync<Unit>(
            async (transaction, _) =>
            {
                bool wasThere = transaction.TryGet<string>("a", out string? _);
                int count = transaction.Scan<string>("list/").Count;
                runs++;
                if (runs == 1)
                    await _store.Transact(other => other.Put("a", "x"));
                if (runs == 2)
                    await _store.Transact(other => other.Put("list/1", "x"));
                transaction.Put("seen", $"{wasThere} {count}");
                return CatgaResult.Success();
            },
            TestToken);

        Assert.Equal(3, runs);
        Assert.Equal("True 1", await _store.Read("seen"));
    }

    [Fact]
    public async Task After_too_many_conflicts_the_transaction_fails_and_changes_nothing()
    {
        int runs = 0;
        CatgaResult<Unit> result = await _store.Store.TransactAsync<Unit>(
            async (transaction, _) =>
            {
                runs++;
                transaction.Get<string>("a");
                await _store.Transact(other => other.Put("a", $"{runs}"));
                transaction.Put("b", "never");
                return CatgaResult.Success();
            },
            TestToken);

        Assert.Equal(CatgaErrorCodes.Conflict, result.Error?.Code);
        Assert.Contains("'a'", result.Error?.Message);
        Assert.Equal(8, runs);
        Assert.Null(await _store.Read("b"));
    }

    [Fact]
    public async Task A_transaction_that_fails_throws_or_is_cancelled_changes_nothing()
    {
        using CancellationTokenSource stop = new();

        CatgaResult<Unit> failed = await _store.Store.TransactAsync<Unit>(
            (transaction, _) =>
            {
                transaction.Put("a", "1");
                return ValueTask.FromResult<CatgaResult<Unit>>(CatgaError.Invalid("No."));
            },
            TestToken);
        await Assert.ThrowsAsync<TimeoutException>(() => _store.Transact(transaction =>
        {
            transaction.Put("b", "1");
            throw new TimeoutException();
        }));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await _store.Store.TransactAsync<Unit>(
            async (transaction, _) =>
            {
                transaction.Put("c", "1");
                await stop.CancelAsync();
                return CatgaResult.Success();
            },
            stop.Token));

        Assert.Equal(CatgaErrorCodes.Invalid, failed.Error?.Code);
        Assert.Empty(_store.Log.Commands);
    }

    [Fact]
    public async Task If_the_response_is_lost_the_outcome_is_unknown_and_the_transaction_may_be_committed()
    {
        _store.Log.LosesAnswers = true;
        int runs = 0;

        CatgaResult<Unit> result = await _store.Transact(transaction =>
        {
            runs++;
            transaction.Put("a", "1");
        });

        Assert.Equal("catga.outcome_unknown", result.Error?.Code);
        Assert.Equal(1, runs);
        Assert.Equal("1", await _store.Read("a"));
    }

    [Fact]
    public async Task A_follower_refuses_a_transaction_before_it_runs_and_names_the_leader()
    {
        _store.Log.StepDown();
        bool ran = false;

        CatgaResult<Unit> result = await _store.Transact(_ => ran = true);

        Assert.Equal("catga.not_leader", result.Error?.Code);
        Assert.Contains("http://other", result.Error?.Message);
        Assert.False(ran);
    }

    [Fact]
    public async Task Without_a_leader_reads_and_transactions_fail()
    {
        _store.Log.KnowsLeader = false;
        _store.Log.StepDown();

        CatgaResult<Unit> written = await _store.Transact(transaction => transaction.Put("a", "1"));
        CatgaResult<IStoreReader> read = await _store.PassAsync(_store.Store.ReadAsync(cancellationToken: TestToken));

        Assert.Equal(("catga.no_leader", "catga.no_leader"), (written.Error?.Code, read.Error?.Code));
    }

    [Fact]
    public async Task A_leader_with_an_expired_lease_does_not_name_itself_as_the_leader()
    {
        _store.Log.HoldsLease = false;

        CatgaResult<Unit> result = await _store.Transact(transaction => transaction.Put("a", "1"));

        Assert.Equal("catga.no_leader", result.Error?.Code);
    }

    [Theory]
    [InlineData(true, "catga.not_leader")]
    [InlineData(false, "catga.no_leader")]
    public async Task A_leader_that_loses_leadership_while_a_transaction_runs_does_not_commit_it(bool knowsLeader, string code)
    {
        _store.Log.KnowsLeader = knowsLeader;

        CatgaResult<Unit> result = await _store.Transact(transaction =>
        {
            transaction.Put("a", "1");
            _store.Log.StepDown();
        });

        Assert.Equal(code, result.Error?.Code);
        Assert.Empty(_store.Log.Commands);
    }

    [Fact]
    public async Task A_transaction_that_the_log_refuses_changes_nothing()
    {
        CatgaResult<Unit> result = await _store.Transact(transaction =>
        {
            transaction.Put("a", "1");
            _store.Log.Before = _ =>
            {
                _store.Log.StepDown();
                return ValueTask.FromResult<Refusal?>(
                    new(RefusalReason.NotLeader, new NodeId("other"), new Term(2)));
            };
        });

        Assert.Equal("catga.not_leader", result.Error?.Code);
        Assert.Null(await _store.Read("a"));
    }

    [Fact]
    public async Task A_read_only_transaction_writes_no_entry_and_asks_a_quorum()
    {
        await _store.Transact(transaction => transaction.Put("a", "1"));
        long before = _store.Log.LastIndex;

        await _store.Transact(transaction => transaction.Get<string>("a"));

        Assert.Equal(before, _store.Log.LastIndex);
        Assert.Equal(1, _store.Log.ReadIndexes);
    }

    [Fact]
    public async Task Reads_ask_a_quorum_by_default_and_local_reads_do_not()
    {
        await _store.Store.ReadAsync(cancellationToken: TestToken);
        await _store.Store.ReadAsync(ReadConsistency.Local, TestToken);
        Assert.Equal(1, _store.Log.ReadIndexes);

        _store.Log.StepDown();

        Assert.True((await _store.Store.ReadAsync(ReadConsistency.Local, TestToken)).IsSuccess);
    }

    [Fact]
    public async Task A_transaction_cannot_be_used_after_its_end()
    {
        IStoreTransaction? kept = null;
        await _store.Transact(transaction => kept = transaction);

        Assert.Throws<InvalidOperationException>(() => kept!.Put("a", "1"));
        Assert.Throws<InvalidOperationException>(() => kept!.Get<string>("a"));
    }

    [Fact]
    public async Task A_backup_contains_the_complete_state()
    {
        await _store.Transact(transaction => transaction.Put("a", "1"));
        using MemoryStream backup = new();

        CatgaResult<long> index = await _store.Store.BackUpAsync(backup, TestToken);

        Assert.Equal(_store.Log.LastIndex, index.Value);
        Assert.True(backup.ToArray().AsSpan().IndexOf(TestStore.SnapshotOf(_store.Machine)) > 0);
    }
}
