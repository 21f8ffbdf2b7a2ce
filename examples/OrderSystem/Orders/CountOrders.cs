using Catga;

namespace OrderSystem.Orders;

/// <summary>Counts the orders of a customer.</summary>
/// <param name="Customer">The customer's id.</param>
internal sealed record CountOrders(string Customer) : IQuery<int>;

internal sealed class CountOrdersHandler(IShopStorage storage) : IRequestHandler<CountOrders, int>
{
    public async ValueTask<CatgaResult<int>> HandleAsync(CountOrders request, CancellationToken cancellationToken) =>
        await storage.CountOrdersAsync(request.Customer, cancellationToken);
}
