using Catga.Store;

namespace Catga.Cluster.Tests.Store;

public sealed class ReadBarrierTests : IDisposable
{
    private readonly TestStore _store = new();

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_read_during_a_change_of_leader_waits_for_the_next_one(bool knowsFormerLeader)
    {
        _store.Log.KnowsLeader = knowsFormerLeader;
        _store.Log.StepDown();

        ValueTask<CatgaResult<IStoreReader>> reading =
            _store.Store.ReadAsync(cancellationToken: TestContext.Current.CancellationToken);
        Assert.False(reading.IsCompleted);
        _store.Log.LeadAgain();

        Assert.True((await _store.PassAsync(reading)).IsSuccess);
    }
}
