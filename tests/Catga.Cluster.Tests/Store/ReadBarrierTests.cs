using Catga.Raft;
using Catga.Store;

namespace Catga.Cluster.Tests.Store;

public sealed class ReadBarrierTests : IDisposable
{
    private readonly TestStore _store = new();

    public void Dispose() => _store.Dispose();

    // The clock stands still, as in an application's test with a fake clock.
    [Theory]
    [InlineData(RefusalReason.NotLeader, true)]
    [InlineData(RefusalReason.NotLeader, false)]
    [InlineData(RefusalReason.NoCluster, false)]
    public async Task A_read_without_a_leader_waits_for_the_next_one(RefusalReason reason, bool knowsFormerLeader)
    {
        _store.Log.ReadRefusal = reason;
        _store.Log.KnowsLeader = knowsFormerLeader;
        _store.Log.StepDown();

        ValueTask<CatgaResult<IStoreReader>> reading =
            _store.Store.ReadAsync(cancellationToken: TestContext.Current.CancellationToken);
        Assert.False(reading.IsCompleted);
        _store.Log.LeadAgain();

        Assert.True((await reading.AsTask().WaitAsync(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken)).IsSuccess);
    }
}
