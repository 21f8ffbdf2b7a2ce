using Catga;
using Catga.Outbox;
using Catga.Store;

namespace OrderSystem.Orders;

/// <summary>Marks an order as paid.</summary>
internal sealed record PayOrder(string OrderId) : ICommand<Order>;

internal sealed class PayOrderHandler(IStoreTransaction store, IOutbox outbox) : IRequestHandler<PayOrder, Order>
{
    public ValueTask<CatgaResult<Order>> HandleAsync(PayOrder request, CancellationToken cancellationToken)
    {
        CatgaResult<Order> paid = store.Change(request.OrderId, order => order.Pay());
        if (paid.IsSuccess)
            outbox.Enqueue(new OrderPaid(request.OrderId), key: OrderEvents.LaneOf(request.OrderId));
        return ValueTask.FromResult(paid);
    }
}
