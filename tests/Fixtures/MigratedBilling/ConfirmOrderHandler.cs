using Catga;

namespace MigratedBilling;

[FromBus(Queue = "confirm-order")]
internal sealed class ConfirmOrderHandler(BillingContext billing) : INotificationHandler<OrderPlaced>
{
    public ValueTask HandleAsync(OrderPlaced notification, CancellationToken cancellationToken)
    {
        billing.Entries.Add(new(Guid.NewGuid(), notification.OrderId, "confirmation"));
        return default;
    }
}
