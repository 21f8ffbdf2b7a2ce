using Catga;
using OrderSystem.Orders;

namespace OrderSystem.Statistics;

/// <summary>Returns the statistics of the shop.</summary>
internal sealed record GetStatistics : IQuery<OrderStatistics>;

internal sealed class GetStatisticsHandler(IShopStorage storage) : IRequestHandler<GetStatistics, OrderStatistics>
{
    public async ValueTask<CatgaResult<OrderStatistics>> HandleAsync(
        GetStatistics request, CancellationToken cancellationToken)
    {
        IReadOnlyList<LaneFigures> lanes = await storage.ReadStatisticsAsync(cancellationToken);
        Dictionary<OrderStatus, int> byStatus = Enum.GetValues<OrderStatus>()
            .ToDictionary(status => status, status => lanes.Sum(lane => lane.ByStatus[status]));
        return new OrderStatistics(byStatus.Values.Sum(), lanes.Sum(lane => lane.Revenue), byStatus);
    }
}
