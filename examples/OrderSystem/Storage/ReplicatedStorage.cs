using Catga;
using Catga.Store;
using OrderSystem.Orders;
using OrderSystem.Statistics;

namespace OrderSystem.Storage;

/// <summary>Keeps the shop's data in the replicated store.</summary>
internal sealed class ReplicatedStorage(IStoreReader reader, IStoreTransaction writer, IReplicatedStore store)
    : IShopStorage
{
    /// <summary>The beginning of the keys of the statistics. The rest of a key is the lane.</summary>
    public const string Lanes = "statistics/";

    // Several small transactions are better than one large one: they rarely conflict, and their size has a limit.
    private const int AtOnce = 100;

    public ValueTask<CatgaResult<Order>> FindOrderAsync(string id, CancellationToken cancellationToken) =>
        new(reader.Find(id));

    public ValueTask<IReadOnlyList<Order>> ListOrdersAsync(string customerId, CancellationToken cancellationToken) =>
        new(reader.OfCustomer(customerId));

    public ValueTask<int> CountOrdersAsync(string customerId, CancellationToken cancellationToken) =>
        new(reader.IdsOfCustomer(customerId).Count);

    public void AddOrder(Order order) => writer.Add(order);

    public ValueTask<CatgaResult<Order>> ChangeOrderAsync(
        string id, Func<Order, CatgaResult<Order>> step, CancellationToken cancellationToken) =>
        new(writer.Change(id, step));

    public async ValueTask<CatgaResult<int>> RemoveCancelledOrdersAsync(CancellationToken cancellationToken)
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

    public ValueTask<IReadOnlyList<LaneFigures>> ReadStatisticsAsync(CancellationToken cancellationToken) =>
        new([.. reader.Scan<LaneFigures>(Lanes).Select(lane => lane.Value)]);

    public ValueTask UpdateStatisticsAsync(CountStep step, CancellationToken cancellationToken)
    {
        string key = Lanes + OrderEvents.LaneOf(step.OrderId);
        writer.Put(key, (writer.Get<LaneFigures>(key) ?? LaneFigures.None).After(step));
        return ValueTask.CompletedTask;
    }
}
