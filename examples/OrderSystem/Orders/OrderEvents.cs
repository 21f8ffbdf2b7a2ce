using Catga;

namespace OrderSystem.Orders;

/// <summary>Chooses the outbox key of an event, so that the events of one order are delivered in sequence.</summary>
internal static class OrderEvents
{
    /// <summary>
    /// Distributes the orders over sixteen lanes, by the last digit of their ids. Messages of one lane are handled one
    /// after the other, so two of them never change the same figures at the same time.
    /// </summary>
    public static string LaneOf(string orderId) => orderId[^1..];
}

/// <summary>A customer has placed an order.</summary>
internal sealed record OrderPlaced(string OrderId, decimal Total) : INotification;

/// <summary>An order was paid.</summary>
internal sealed record OrderPaid(string OrderId) : INotification;

/// <summary>An order was shipped.</summary>
internal sealed record OrderShipped(string OrderId) : INotification;

/// <summary>An order was cancelled.</summary>
/// <param name="OrderId">The order.</param>
/// <param name="Total">The total of the order.</param>
/// <param name="Before">The status before. If the order was paid, the customer gets the money back.</param>
internal sealed record OrderCancelled(string OrderId, decimal Total, OrderStatus Before) : INotification;
