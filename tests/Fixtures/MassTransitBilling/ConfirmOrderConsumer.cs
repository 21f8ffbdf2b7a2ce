using MassTransit;
using Shop.Contracts;

namespace MassTransitBilling;

public sealed class ConfirmOrderConsumer(BillingContext billing) : IConsumer<OrderPlaced>
{
    public async Task Consume(ConsumeContext<OrderPlaced> context)
    {
        billing.Entries.Add(new(Guid.NewGuid(), context.Message.OrderId, "confirmation"));
        await billing.SaveChangesAsync(context.CancellationToken);
    }
}
