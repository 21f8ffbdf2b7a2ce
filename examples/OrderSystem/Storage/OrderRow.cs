using System.Text.Json;
using OrderSystem.Orders;

namespace OrderSystem.Storage;

/// <summary>An order in the database.</summary>
/// <param name="Id">The id of the order.</param>
/// <param name="CustomerId">The id of the customer.</param>
/// <param name="Items">The items as JSON. They never change, and no query searches them.</param>
/// <param name="Status">The status.</param>
internal sealed record OrderRow(string Id, string CustomerId, string Items, OrderStatus Status)
{
    /// <summary>The database numbers the orders in the sequence in which they are placed, without any clock.</summary>
    public long Number { get; init; }

    public static OrderRow Of(Order order) =>
        new(order.Id, order.CustomerId, JsonSerializer.Serialize(order.Items), order.Status);

    public Order ToOrder() => new()
    {
        Id = Id,
        CustomerId = CustomerId,
        Items = JsonSerializer.Deserialize<OrderItem[]>(Items)!,
        Status = Status,
    };
}
