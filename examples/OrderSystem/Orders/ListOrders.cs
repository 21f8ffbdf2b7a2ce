using System.ComponentModel.DataAnnotations;
using Catga;

namespace OrderSystem.Orders;

/// <summary>Finds the orders of a customer, oldest first.</summary>
/// <param name="Customer">The customer's id, 1 to 64 characters.</param>
internal sealed record ListOrders(string Customer = "") : IQuery<IReadOnlyList<Order>>, IValidatableObject
{
    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) =>
        Field.RequireText("customer", Customer, PlaceOrder.LongestCustomerId);
}

internal sealed class ListOrdersHandler(IShopStorage storage) : IRequestHandler<ListOrders, IReadOnlyList<Order>>
{
    public async ValueTask<CatgaResult<IReadOnlyList<Order>>> HandleAsync(
        ListOrders request, CancellationToken cancellationToken) =>
        CatgaResult.Success(await storage.ListOrdersAsync(request.Customer, cancellationToken));
}
