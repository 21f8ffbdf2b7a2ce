using Catga;
using Catga.Cluster;
using Catga.Jobs;
using Catga.Store;

namespace OrderSystem.Orders;

/// <summary>Removes all cancelled orders, and returns their number.</summary>
/// <remarks>It is not forwarded, so that an administrator knows which node does the work.</remarks>
internal sealed record PurgeOrders : ICommand<int>;

[LeaderOnly]
[NotTransactional]
[Schedule("0 3 * * *")]
internal sealed class PurgeOrdersHandler(IReplicatedStore store) : IRequestHandler<PurgeOrders, int>
{
    // Several small transactions are better than one large one: they rarely conflict, and their size has a limit.
    private const int AtOnce = 100;

    public async ValueTask<CatgaResult<int>> HandleAsync(PurgeOrders request, CancellationToken cancellationToken)
    {
        CatgaResult<IStoreReader> read = await store.ReadAsync(cancellationToken: cancellationToken);
        if (!read.TryGetValue(out IStoreReader? now, out CatgaError? unread))
            return unread;

        int purged = 0;
        foreach (string[] ids in now.FindCancelled().Chunk(AtOnce))
        {
            CatgaResult<int> removed = await store.TransactAsync(
                (transaction, _) => ValueTask.FromResult(CatgaResult.Success(transaction.Remove(ids))),
                cancellationToken);
            if (!removed.TryGetValue(out int count, out CatgaError? error))
                return error;
            purged += count;
        }

        return purged;
    }
}
