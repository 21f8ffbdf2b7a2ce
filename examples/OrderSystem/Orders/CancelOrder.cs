using Catga;
using Catga.Outbox;
using Catga.Store;

namespace OrderSystem.Orders;

/// <summary>Cancels an order that has not been shipped.</summary>
internal sealed record CancelOrder(string OrderId) : ICommand<Order>;

internal sealed class CancelOrderHandler(IStoreTransaction store, IOutbox outbox) : IRequestHandler<CancelOrder, Order>
{
    public ValueTask<CatgaResult<Order>> HandleAsync(CancelOrder request, CancellationToken cancellationToken)
    {
        OrderStatus before = default;
        CatgaResult<Order> cancelled = store.Change(request.OrderId, order =>
        {
            before = order.Status;
            return order.Cancel();
        });

        if (cancelled.TryGetValue(out Order? order, out _))
            outbox.Enqueue(new OrderCancelled(order.Id, order.Total, before), key: OrderEvents.LaneOf(order.Id));
        return ValueTask.FromResult(cancelled);
    }
}
