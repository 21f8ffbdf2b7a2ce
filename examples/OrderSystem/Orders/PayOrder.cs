using Catga;
using Catga.Cluster;
using Catga.Outbox;

namespace OrderSystem.Orders;

/// <summary>Marks an order as paid.</summary>
internal sealed record PayOrder(string OrderId) : ICommand<Order>;

[ForwardToLeader]
[RollBackOnCancellation]
internal sealed class PayOrderHandler(IShopStorage storage, IOutbox outbox) : IRequestHandler<PayOrder, Order>
{
    public async ValueTask<CatgaResult<Order>> HandleAsync(PayOrder request, CancellationToken cancellationToken)
    {
        CatgaResult<Order> paid =
            await storage.ChangeOrderAsync(request.OrderId, order => order.Pay(), cancellationToken);
        if (paid.IsSuccess)
            outbox.Enqueue(new OrderPaid(request.OrderId), key: OrderEvents.LaneOf(request.OrderId));
        return paid;
    }
}
