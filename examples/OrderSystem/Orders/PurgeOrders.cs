using Catga;
using Catga.Cluster;
using Catga.Jobs;

namespace OrderSystem.Orders;

/// <summary>Removes all cancelled orders, and returns their number.</summary>
/// <remarks>It is not forwarded, so that an administrator knows which node does the work.</remarks>
internal sealed record PurgeOrders : ICommand<int>;

[LeaderOnly]
[NotTransactional]
[Schedule("0 3 * * *")]
internal sealed class PurgeOrdersHandler(IShopStorage storage) : IRequestHandler<PurgeOrders, int>
{
    public ValueTask<CatgaResult<int>> HandleAsync(PurgeOrders request, CancellationToken cancellationToken) =>
        storage.RemoveCancelledOrdersAsync(cancellationToken);
}
