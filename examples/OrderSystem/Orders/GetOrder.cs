using Catga;
using Catga.Store;

namespace OrderSystem.Orders;

/// <summary>Finds an order.</summary>
internal sealed record GetOrder(string OrderId) : IQuery<Order>;

internal sealed class GetOrderHandler(IStoreReader store) : IRequestHandler<GetOrder, Order>
{
    public ValueTask<CatgaResult<Order>> HandleAsync(GetOrder request, CancellationToken cancellationToken) =>
        ValueTask.FromResult(store.Find(request.OrderId));
}
