using Catga;

namespace OrderSystem.Orders;

/// <summary>Finds an order.</summary>
internal sealed record GetOrder(string OrderId) : IQuery<Order>;

internal sealed class GetOrderHandler(IShopStorage storage) : IRequestHandler<GetOrder, Order>
{
    public ValueTask<CatgaResult<Order>> HandleAsync(GetOrder request, CancellationToken cancellationToken) =>
        storage.FindOrderAsync(request.OrderId, cancellationToken);
}
