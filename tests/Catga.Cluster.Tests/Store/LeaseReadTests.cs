using Catga.Store;

namespace Catga.Cluster.Tests.Store;

/// <summary>When a query with [LeaseRead] has to ask a quorum.</summary>
public sealed class LeaseReadTests : IDisposable
{
    private readonly TestStore _store = StoreTestApplication.Open();

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task A_leader_with_a_valid_lease_asks_no_other_node()
    {
        await StoreTestApplication.Buy(_store, new Buy(Guid.NewGuid(), "tea"));
        long before = _store.Log.ReadIndexes;

        CatgaResult<string> read = await PeekAsync();

        Assert.Equal("1", read.Value);
        Assert.Equal(before, _store.Log.ReadIndexes);
    }

    [Fact]
    public async Task A_leader_with_an_expired_lease_asks_a_quorum()
    {
        await StoreTestApplication.Buy(_store, new Buy(Guid.NewGuid(), "tea"));
        long before = _store.Log.ReadIndexes;
        _store.Log.HoldsLease = false;

        CatgaResult<string> read = await PeekAsync();

        Assert.Equal("1", read.Value);
        Assert.Equal(before + 1, _store.Log.ReadIndexes);
    }

    [Fact]
    public async Task A_leader_first_applies_all_committed_entries()
    {
        long before = _store.Log.ReadIndexes;
        _store.Log.NotApplied = 1;

        await PeekAsync();

        Assert.Equal(before + 1, _store.Log.ReadIndexes);
    }

    [Fact]
    public async Task A_follower_asks_a_quorum_and_returns_an_error_without_one()
    {
        long before = _store.Log.ReadIndexes;
        _store.Log.StepDown();

        CatgaResult<string> read = await _store.PassAsync(new ValueTask<CatgaResult<string>>(PeekAsync()));

        Assert.True(_store.Log.ReadIndexes > before);
        Assert.Equal("catga.no_leader", read.Error?.Code);
    }

    [Fact]
    public void The_attribute_uses_this_behavior() => Assert.Equal(
        typeof(LeaseReadBehavior<,>),
        typeof(LeaseReadAttribute).GetCustomAttributes(typeof(PipelineBehaviorAttribute), inherit: false)
            .Cast<PipelineBehaviorAttribute>().Single().BehaviorType);

    private Task<CatgaResult<string>> PeekAsync() =>
        _store.Get<IMediator>().SendAsync(new Peek("tea"), TestToken).AsTask();
}
