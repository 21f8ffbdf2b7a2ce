using Catga;
using Catga.Store;

namespace OrderSystem.Orders;

/// <summary>Counts the orders of a customer.</summary>
/// <param name="Customer">The customer's id.</param>
internal sealed record CountOrders(string Customer) : IQuery<int>;

internal sealed class CountOrdersHandler(IStoreReader store) : IRequestHandler<CountOrders, int>
{
    public ValueTask<CatgaResult<int>> HandleAsync(CountOrders request, CancellationToken cancellationToken) =>
        new(store.IdsOfCustomer(request.Customer).Count);
}
