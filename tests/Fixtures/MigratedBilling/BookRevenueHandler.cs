using Catga;

namespace MigratedBilling;

[FromBus(Queue = "book-revenue")]
internal sealed class BookRevenueHandler(BillingContext billing) : INotificationHandler<InvoiceCreated>
{
    public ValueTask HandleAsync(InvoiceCreated notification, CancellationToken cancellationToken)
    {
        billing.Entries.Add(new(Guid.NewGuid(), notification.OrderId, "revenue"));
        return default;
    }
}
