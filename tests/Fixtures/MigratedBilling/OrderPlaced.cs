using Catga;
using Catga.Outbox;
using Shop.Contracts;

namespace MigratedBilling;

[MessageName("Shop.Contracts:OrderPlaced")]
public sealed record OrderPlaced(Guid OrderId, decimal Total) : INotification;

[MessageName("Shop.Contracts:InvoiceCreated")]
public sealed record InvoiceCreated(Guid OrderId, decimal Total) : INotification, IOrderEvent;

[FromBus(Queue = "order-placed")]
internal sealed class OrderPlacedHandler(BillingContext billing, IOutbox outbox) : INotificationHandler<OrderPlaced>
{
    public ValueTask HandleAsync(OrderPlaced notification, CancellationToken cancellationToken)
    {
        billing.Invoices.Add(new() { OrderId = notification.OrderId, Total = notification.Total });
        outbox.Enqueue(new InvoiceCreated(notification.OrderId, notification.Total));
        return default;
    }
}
