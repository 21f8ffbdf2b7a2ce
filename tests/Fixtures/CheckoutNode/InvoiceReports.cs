using Catga;
using Catga.Jobs;
using Microsoft.Extensions.Configuration;

namespace CheckoutNode;

internal sealed class InvoiceReports(CheckoutContext shop)
{
    public void Add(Guid batchId, int total, int succeeded, int failed, int stopped) =>
        shop.Outcomes.Add(new(Guid.NewGuid(), batchId, $"{total}={succeeded}+{failed}+{stopped}"));
}

/// <summary>Rejects every tenth invoice, and waits until it is canceled for a negative number.</summary>
[Background(Queue = "invoices")]
internal sealed class SendInvoiceHandler(CheckoutContext shop, IConfiguration settings) : IRequestHandler<SendInvoice>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(SendInvoice request, CancellationToken cancellationToken)
    {
        int milliseconds = request.Invoice < 0 ? Timeout.Infinite : settings.GetValue("MillisecondsPerInvoice", 1);
        using PeriodicTimer work = new(TimeSpan.FromMilliseconds(milliseconds));
        await work.WaitForNextTickAsync(cancellationToken);
        if (request.Invoice % 10 == 0)
            return CatgaError.Permanent("The customer has no address.");

        shop.Outcomes.Add(new(Guid.NewGuid(), Guid.Empty, "sent"));
        return Unit.Value;
    }
}
