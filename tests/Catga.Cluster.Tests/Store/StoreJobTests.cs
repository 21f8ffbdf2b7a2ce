using Catga.Jobs;
using Catga.Jobs.Tests;
using Catga.Store;

namespace Catga.Cluster.Tests.Store;

public sealed class StoreJobTests : JobStoreContractTests, IDisposable
{
    private readonly TestStore _store = new();

    private protected override IRunStore Store => _store.Get<IRunStore>();

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task The_application_does_not_see_the_records_of_jobs_among_its_entries()
    {
        CancellationToken testToken = TestContext.Current.CancellationToken;
        IReplicatedStore store = _store.Get<IReplicatedStore>();
        JobRecord job = new() { Name = "nightly", Message = "shop.close_day", Content = "{}", Schedule = "0 3 * * *" };
        Assert.True(await Store.SaveAsync(new() { Jobs = [job] }, testToken));
        Assert.True((await store.TransactAsync<Unit>(
            (transaction, _) =>
            {
                transaction.Put("order/1", 7);
                Assert.Equal("order/1", Assert.Single(transaction.Scan<int>("")).Key);
                return new(Unit.Value);
            },
            testToken)).IsSuccess);

        IStoreReader reader = (await store.ReadAsync(cancellationToken: testToken)).Value;
        await using IAsyncEnumerator<StoreChange<int>> changes =
            store.WatchAsync<int>("", testToken).GetAsyncEnumerator(testToken);

        Assert.Equal("order/1", Assert.Single(reader.Scan<int>("")).Key);
        Assert.True(await changes.MoveNextAsync());
        Assert.Equal("order/1", changes.Current.Key);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_delayed_command_belongs_to_the_transaction_of_its_handler(bool succeeds)
    {
        CancellationToken testToken = TestContext.Current.CancellationToken;
        JobRun run = CreateRun("", TimeProvider.System.GetUtcNow());

        await _store.Get<IReplicatedStore>().TransactAsync<Unit>(
            async (_, token) =>
            {
                Assert.True(Store.IsInTransaction);
                Assert.True(await Store.SaveAsync(new() { Runs = [run] }, token));
                return succeeds ? Unit.Value : CatgaError.Conflict("no");
            },
            testToken);

        Assert.Equal(succeeds ? 1 : 0, (await Store.FindRunsAsync([run.Id], testToken)).Count);
    }
}
