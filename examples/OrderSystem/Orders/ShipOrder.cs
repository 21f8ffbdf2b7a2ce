using Catga;
using Catga.Outbox;
using Catga.Store;

namespace OrderSystem.Orders;

/// <summary>Marks a paid order as shipped.</summary>
internal sealed record ShipOrder(string OrderId) : ICommand<Order>;

internal sealed class ShipOrderHandler(IStoreTransaction store, IOutbox outbox) : IRequestHandler<ShipOrder, Order>
{
    public ValueTask<CatgaResult<Order>> HandleAsync(ShipOrder request, CancellationToken cancellationToken)
    {
        CatgaResult<Order> shipped = store.Change(request.OrderId, order => order.Ship());
        if (shipped.IsSuccess)
            outbox.Enqueue(new OrderShipped(request.OrderId), key: OrderEvents.LaneOf(request.OrderId));
        return ValueTask.FromResult(shipped);
    }
}
