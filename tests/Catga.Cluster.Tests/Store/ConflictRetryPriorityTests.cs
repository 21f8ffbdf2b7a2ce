using Catga.Background;
using Catga.Store;
using Catga.TestKit.Clocks;
using Catga.TestKit.Logs;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Tests.Store;

/// <summary>The log commits synchronously, so a transaction that has not completed is waiting for a turn.</summary>
public sealed class ConflictRetryPriorityTests : IDisposable
{
    private readonly FakeTimeProvider _clock = new();
    private readonly TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TestStore _store;

    public ConflictRetryPriorityTests() => _store = new(new TurnClock(_clock), EnableTurns);

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData("busy")]
    [InlineData("list/1")]
    public async Task A_write_waits_for_the_retry_that_has_read_its_key(string key)
    {
        Task<int> attempts = HoldTurnAsync(_store);

        Task<CatgaResult<Unit>> write = IncrementAsync(_store, key);
        Assert.False(write.IsCompleted);
        _release.SetResult();

        Assert.Equal(2, await attempts);
        Assert.True((await write.InTimeAsync()).IsSuccess);
    }

    [Fact]
    public async Task Other_keys_and_reads_do_not_wait()
    {
        Task<int> attempts = HoldTurnAsync(_store);

        Assert.True(IncrementAsync(_store, "other").IsCompletedSuccessfully);
        Assert.True(_store.Transact(transaction => transaction.Get<int>("busy")).IsCompletedSuccessfully);
        _release.SetResult();

        Assert.Equal(2, await attempts);
    }

    [Fact]
    public async Task A_handler_that_waits_loses_its_turn()
    {
        Task<int> attempts = HoldTurnAsync(_store);
        Task<CatgaResult<Unit>> write = IncrementAsync(_store, "busy");

        _clock.Advance(TimeSpan.FromMilliseconds(100));

        Assert.True((await write.InTimeAsync()).IsSuccess);
        _release.SetResult();
        Assert.Equal(3, await attempts);
    }

    [Fact]
    public async Task A_handler_can_wait_for_a_conflicting_one_while_a_fake_clock_stands_still()
    {
        using TestStore store = new(null, EnableTurns);
        Task<int> attempts = HoldTurnAsync(store);

        await IncrementAsync(store, "busy").InTimeAsync();
        _release.SetResult();

        Assert.Equal(3, await attempts);
    }

    [Theory]
    [InlineData(100, 100)]
    [InlineData(0, 0)]
    public async Task A_handler_that_needs_more_than_a_turn_delays_nobody(int turnMilliseconds, int handlerMilliseconds)
    {
        using TestStore store = new(
            new TurnClock(_clock), options => options.MaxTurnDuration = TimeSpan.FromMilliseconds(turnMilliseconds));
        Task<int> attempts = HoldTurnAsync(store, TimeSpan.FromMilliseconds(handlerMilliseconds));

        Assert.True(IncrementAsync(store, "busy").IsCompletedSuccessfully);
        _release.SetResult();

        Assert.Equal(3, await attempts);
    }

    [Fact]
    public async Task A_transaction_waits_for_at_most_half_of_the_forwarding_timeout()
    {
        using TestStore store = new(new TurnClock(_clock), options => options.MaxTurnDuration = TimeSpan.FromHours(1));
        Task<int> attempts = HoldTurnAsync(store);
        Task<CatgaResult<Unit>> write = IncrementAsync(store, "busy");

        _clock.Advance(TimeSpan.FromSeconds(5));

        Assert.True((await write.InTimeAsync()).IsSuccess);
        _release.SetResult();
        Assert.Equal(3, await attempts);
    }

    [Fact]
    public async Task A_canceled_wait_writes_nothing_and_leaves_the_queue()
    {
        using CancellationTokenSource canceled = new();
        Task<int> attempts = HoldTurnAsync(_store);
        Task<CatgaResult<int>> write =
            _store.Store.TransactAsync<int>((transaction, _) => new(Increment(transaction, "busy")), canceled.Token).AsTask();

        await canceled.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => write.InTimeAsync());
        _release.SetResult();
        await attempts;
        await _store.Transact(transaction => Assert.Equal(3, Increment(transaction, "busy"))).InTimeAsync();
    }

    [Fact]
    public async Task A_handler_that_completes_after_its_cancellation_commits_without_waiting()
    {
        using CancellationTokenSource caller = new();
        using TestStore store = new(new TurnClock(_clock), EnableTurns, more: services => services
            .AddRequestHandler<Charge, int, ChargeHandler>()
            .AddPipelineBehavior<Charge, int, TransactionalBehavior<Charge, int>>(BehaviorOrder.Transaction));
        Task<int> attempts = HoldTurnAsync(store);
        await using AsyncServiceScope scope = store.Services.CreateAsyncScope();

        CatgaResult<int> result = await scope.ServiceProvider.GetRequiredService<IMediator>()
            .SendAsync(new Charge(caller.Cancel), caller.Token).InTimeAsync();

        Assert.Equal(2, result.GetValueOrThrow());
        _release.SetResult();
        Assert.Equal(3, await attempts);
    }

    [Fact]
    public async Task An_inner_transaction_does_not_wait_for_its_handler_and_a_warning_explains_the_conflict()
    {
        using LogLineRecorder log = new();
        using TestStore store = new(
            new TurnClock(_clock), EnableTurns, more: services => services.AddShop().AddLogging(logging => logging.AddProvider(log)));
        Buy outer = new(Guid.NewGuid(), "tea") { Then = async _ => (await store.Transact(inner => Increment(inner, "tea"))).Error?.Code ?? "sold" };

        CatgaResult<string> result = await StoreTestApplication.Buy(store, outer, TestStore.TestToken).InTimeAsync();

        Assert.Equal(CatgaErrorCodes.Conflict, result.Error?.Code);
        Assert.Single(log.Lines, line => line.Contains("CATGA7431: The handler of Buy", StringComparison.Ordinal));
    }

    // The clock stands still, so no time limit can end a deadlock.
    [Fact]
    public async Task Transfers_between_ten_accounts_all_succeed_and_keep_the_total()
    {
        int[] expected = new int[10];

        await Task.WhenAll(Enumerable.Range(0, 96).Select(seed => TransferAsync(new Random(seed), expected))).InTimeAsync();

        await _store.Transact(transaction => Assert.Equal(expected, transaction.Scan<int>("").Select(entry => entry.Value)));
    }

    private static int Increment(IStoreTransaction transaction, string key, int amount = 1)
    {
        int value = transaction.Get<int>(key) + amount;
        transaction.Put(key, value);
        return value;
    }

    private static void EnableTurns(StoreOptions options) => options.MaxTurnDuration = TimeSpan.FromMilliseconds(100);

    private static Task<CatgaResult<Unit>> IncrementAsync(TestStore store, string key) =>
        store.Transact(transaction => Increment(transaction, key));

    private async Task TransferAsync(Random random, int[] expected)
    {
        for (int round = 0; round < 20; round++)
        {
            (int from, int to, int amount) = (random.Next(10), random.Next(10), random.Next(100));
            CatgaResult<int> result = await _store.Store.TransactAsync<int>(
                async (transaction, _) =>
                {
                    Increment(transaction, $"{from}", -amount);
                    await Task.Yield();
                    return Increment(transaction, $"{to}", amount);
                },
                TestStore.TestToken);
            Assert.Null(result.Error);
            Interlocked.Add(ref expected[from], -amount);
            Interlocked.Add(ref expected[to], amount);
        }
    }

    /// <summary>Conflicts once, and waits in the second attempt. Returns the number of attempts.</summary>
    private async Task<int> HoldTurnAsync(TestStore store, TimeSpan firstDuration = default)
    {
        int attempts = 0;
        CatgaResult<int> result = await store.Store.TransactAsync<int>(
            async (transaction, _) =>
            {
                Increment(transaction, "busy");
                transaction.Scan<int>("list/");
                if (++attempts == 1)
                    _clock.Advance(firstDuration);
                await (attempts == 1 ? IncrementAsync(store, "busy") : _release.Task);
                return attempts;
            },
            TestStore.TestToken).InTimeAsync();
        return result.Value;
    }

    internal sealed record Charge(Action Disconnect) : ICommand<int>;

    [NotRegistered]
    [CommitOnCancellation]
    private sealed class ChargeHandler(IStoreTransaction transaction) : IRequestHandler<Charge, int>
    {
        public ValueTask<CatgaResult<int>> HandleAsync(Charge request, CancellationToken cancellationToken)
        {
            request.Disconnect();
            return new(Increment(transaction, "busy"));
        }
    }

    /// <summary>Lets the test control the time limits of turns, which ignore other fake clocks.</summary>
    private sealed class TurnClock(TimeProvider time) : TimeProvider, ISelfAdvancingClock
    {
        public override long TimestampFrequency => time.TimestampFrequency;

        public override long GetTimestamp() => time.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            time.CreateTimer(callback, state, dueTime, period);
    }
}
