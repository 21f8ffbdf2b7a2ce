using Catga.Raft;
using Catga.Raft.Hosting;
using Catga.Raft.Identity;
using Catga.Store;
using Microsoft.Extensions.Options;

namespace Catga.Cluster.Tests.Store;

/// <summary>
/// Reasons why a transaction is not committed. In each case, the entries and the outbox do not change, and the error
/// names the reason.
/// </summary>
public sealed class TransactionRollbackTests : IDisposable
{
    private readonly TestStore _store = StoreTestApplication.Open(options => options.MaxTransactionBytes = 20_000);

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task The_handler_throws()
    {
        InvalidOperationException thrown = await Assert.ThrowsAsync<InvalidOperationException>(
            () => BuyAsync(_ => throw new InvalidOperationException("The till is broken.")));

        Assert.Equal("The till is broken.", thrown.Message);
        await NothingIsLeftAsync();
    }

    // The program EndOfAHandlerInTheStore shows that a handler that completes despite the cancellation is committed.
    [Fact]
    public async Task The_handler_is_cancelled()
    {
        using CancellationTokenSource stop = new();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => BuyAsync(
            async _ =>
            {
                await stop.CancelAsync();
                stop.Token.ThrowIfCancellationRequested();
                return "sold";
            },
            stop.Token));

        await NothingIsLeftAsync();
    }

    [Fact(Timeout = 120_000)]
    public async Task The_deadline_expires_while_the_handler_runs()
    {
        using CancellationTokenSource deadline = new(TimeSpan.FromSeconds(5), _store.Clock);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => BuyAsync(
            async _ =>
            {
                Task waiting = new TaskCompletionSource().Task.WaitAsync(deadline.Token);
                _store.Clock.Advance(TimeSpan.FromSeconds(6));
                await waiting;
                return "sold";
            },
            deadline.Token));

        await NothingIsLeftAsync();
    }

    [Fact]
    public async Task The_transaction_has_too_many_conflicts()
    {
        int other = 0;

        CatgaResult<string> refused = await BuyAsync(async _ =>
        {
            await _store.Transact(transaction => transaction.Put("tea", ++other));
            return "never";
        });

        Assert.Equal(CatgaErrorCodes.Conflict, refused.Error?.Code);
        Assert.Contains("'tea'", refused.Error?.Message);
        Assert.Equal(other, await SoldAsync());
        Assert.Empty(await StoreTestApplication.Told(_store));
    }

    [Fact]
    public async Task The_transaction_is_too_large()
    {
        CatgaResult<string> refused = await BuyAsync(transaction =>
        {
            for (int number = 0; number < 100; number++)
                transaction.Put($"more{number}", new string('x', 1_000));
            return Task.FromResult<CatgaResult<string>>("never");
        });

        Assert.Equal(ClusterErrorCodes.TooLarge, refused.Error?.Code);
        Assert.Contains("StoreOptions.MaxTransactionBytes allows 20000", refused.Error?.Message);
        await NothingIsLeftAsync();
    }

    [Fact]
    public async Task The_transaction_is_too_large_for_the_log()
    {
        _store.Log.Before = _ => ValueTask.FromResult<Refusal?>(new(RefusalReason.TooLarge, null, new Term(1)));

        CatgaResult<string> refused = await BuyAsync(_ => Task.FromResult<CatgaResult<string>>("never"));

        Assert.Equal(ClusterErrorCodes.TooLarge, refused.Error?.Code);
        Assert.Contains("RaftHostOptions.MaxCommandBytes", refused.Error?.Message);
        await NothingIsLeftAsync();
    }

    [Fact]
    public void The_limit_of_a_transaction_cannot_be_larger_than_that_of_the_log()
    {
        StoreOptionsValidator validator = new(Options.Create(new RaftHostOptions { MaxCommandBytes = 5_000 }));

        ValidateOptionsResult refused = validator.Validate(null, new StoreOptions { MaxTransactionBytes = 5_001 });

        Assert.Equal(
            "StoreOptions.MaxTransactionBytes is 5001, but a transaction is a single log entry, and "
            + "RaftHostOptions.MaxCommandBytes allows 5000. Change one of the two options.",
            Assert.Single(refused.Failures!));
        Assert.True(validator.Validate(null, new StoreOptions { MaxTransactionBytes = 5_000 }).Succeeded);
    }

    [Fact]
    public void The_registration_checks_the_limits()
    {
        using TestStore store = new(configure: options => options.MaxTransactionBytes = 2 * 1024 * 1024);

        OptionsValidationException refused =
            Assert.Throws<OptionsValidationException>(() => store.Get<IOptions<StoreOptions>>().Value);

        Assert.Contains("RaftHostOptions.MaxCommandBytes allows 1048576", refused.Message, StringComparison.Ordinal);
    }

    private Task<CatgaResult<string>> BuyAsync(
        Func<IStoreTransaction, Task<CatgaResult<string>>> then, CancellationToken cancellationToken = default) =>
        StoreTestApplication.Buy(_store, new Buy(Guid.NewGuid(), "tea") { Then = then }, cancellationToken);

    private async Task NothingIsLeftAsync()
    {
        _store.Log.Before = _ => ValueTask.FromResult<Refusal?>(null);
        Assert.Empty(_store.Log.Commands);
        Assert.Equal(0, await SoldAsync());
        Assert.Empty(await StoreTestApplication.Told(_store));
    }

    private async Task<int> SoldAsync() =>
        (await _store.Store.ReadAsync(ReadConsistency.Local, TestToken)).Value.Get<int>("tea");
}
