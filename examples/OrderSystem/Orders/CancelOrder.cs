using Catga;
using Catga.Cluster;
using Catga.Outbox;

namespace OrderSystem.Orders;

/// <summary>Cancels an order that has not been shipped.</summary>
internal sealed record CancelOrder(string OrderId) : ICommand<Order>;

[ForwardToLeader]
[RollBackOnCancellation]
internal sealed class CancelOrderHandler(IShopStorage storage, IOutbox outbox) : IRequestHandler<CancelOrder, Order>
{
    public async ValueTask<CatgaResult<Order>> HandleAsync(CancelOrder request, CancellationToken cancellationToken)
    {
        OrderStatus before = default;
        CatgaResult<Order> cancelled = await storage.ChangeOrderAsync(request.OrderId, order =>
        {
            before = order.Status;
            return order.Cancel();
        }, cancellationToken);

        if (cancelled.TryGetValue(out Order? order, out _))
            outbox.Enqueue(new OrderCancelled(order.Id, order.Total, before), key: OrderEvents.LaneOf(order.Id));
        return cancelled;
    }
}
