using System.ComponentModel.DataAnnotations;
using Catga;
using Catga.Cluster;
using Catga.Outbox;

namespace OrderSystem.Orders;

/// <summary>Places an order.</summary>
/// <param name="MessageId">The id, which is the same when the client repeats the request.</param>
/// <param name="CustomerId">The id of the customer, 1 to 64 characters.</param>
/// <param name="Items">The items, 1 to 100.</param>
internal sealed record PlaceOrder(Guid MessageId, string CustomerId, IReadOnlyList<OrderItem> Items)
    : ICommand<Order>, IIdentified, IValidatableObject
{
    public const int LongestCustomerId = 64;

    private const int MostItems = 100;

    /// <summary>
    /// Whether the client has sent an idempotency key. Otherwise, the store need not remember the id.
    /// </summary>
    public bool MayBeRepeated { get; init; } = true;

    public IEnumerable<ValidationResult> Validate(ValidationContext validationContext) =>
    [
        .. Field.RequireText("customerId", CustomerId, LongestCustomerId),

        // A value that is missing in the JSON is null here, although the type does not allow it.
        .. Field.Require(Items is { Count: >= 1 and <= MostItems }, "items", $"must hold 1 to {MostItems} items"),
        .. (Items ?? []).Take(MostItems).SelectMany((item, index) =>
            item?.Validate($"items[{index}]") ?? Field.Require(isValid: false, $"items[{index}]", "must be an item")),
    ];
}

[ForwardToLeader]
[RollBackOnCancellation]
internal sealed class PlaceOrderHandler(IShopStorage storage, IOutbox outbox, TimeProvider clock)
    : IRequestHandler<PlaceOrder, Order>
{
    public ValueTask<CatgaResult<Order>> HandleAsync(PlaceOrder request, CancellationToken cancellationToken)
    {
        Order order = new()
        {
            Id = Guid.CreateVersion7(clock.GetUtcNow()).ToString(),
            CustomerId = request.CustomerId,
            Items = request.Items,
        };
        storage.AddOrder(order);
        outbox.Enqueue(new OrderPlaced(order.Id, order.Total), key: OrderEvents.LaneOf(order.Id));
        return ValueTask.FromResult(CatgaResult.Success(order));
    }
}
