using MassTransit;
using Shop.Contracts;

namespace MassTransitBilling;

public sealed class BookRevenueConsumer(BillingContext billing) : IConsumer<InvoiceCreated>
{
    public async Task Consume(ConsumeContext<InvoiceCreated> context)
    {
        billing.Entries.Add(new(Guid.NewGuid(), context.Message.OrderId, "revenue"));
        await billing.SaveChangesAsync(context.CancellationToken);
    }
}
