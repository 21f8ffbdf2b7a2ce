using Catga;
using Catga.Cluster;
using Catga.Outbox;

namespace OrderSystem.Orders;

/// <summary>Marks a paid order as shipped.</summary>
internal sealed record ShipOrder(string OrderId) : ICommand<Order>;

[ForwardToLeader]
[RollBackOnCancellation]
internal sealed class ShipOrderHandler(IShopStorage storage, IOutbox outbox) : IRequestHandler<ShipOrder, Order>
{
    public async ValueTask<CatgaResult<Order>> HandleAsync(ShipOrder request, CancellationToken cancellationToken)
    {
        CatgaResult<Order> shipped =
            await storage.ChangeOrderAsync(request.OrderId, order => order.Ship(), cancellationToken);
        if (shipped.IsSuccess)
            outbox.Enqueue(new OrderShipped(request.OrderId), key: OrderEvents.LaneOf(request.OrderId));
        return shipped;
    }
}
