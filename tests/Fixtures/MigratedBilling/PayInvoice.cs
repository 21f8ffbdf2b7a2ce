using Catga;
using Catga.Outbox;
using Microsoft.EntityFrameworkCore;
using Shop.Billing;

namespace MigratedBilling;

[FromBus(Queue = "pay-invoice")]
[MessageName("Shop.Contracts:PayInvoice")]
public sealed record PayInvoice(Guid OrderId, string Card) : ICommand;

[MessageName("Shop.Contracts:ShipOrder")]
public sealed record ShipOrder(Guid OrderId) : INotification;

internal sealed class PayInvoiceHandler(BillingContext billing, IBank bank, IOutbox outbox)
    : IRequestHandler<PayInvoice>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(PayInvoice request, CancellationToken cancellationToken)
    {
        Invoice? invoice = await billing.Invoices
            .SingleOrDefaultAsync(invoice => invoice.OrderId == request.OrderId, cancellationToken);
        if (invoice is null)
            return CatgaError.NotFound($"The invoice for order {request.OrderId}");

        await bank.ChargeAsync(request.Card, invoice.Total, cancellationToken);
        invoice.IsPaid = true;
        outbox.Enqueue(new ShipOrder(request.OrderId));
        return Unit.Value;
    }
}
