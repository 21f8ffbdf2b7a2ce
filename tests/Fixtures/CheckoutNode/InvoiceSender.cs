using Catga;

namespace CheckoutNode;

/// <summary>Rejects every tenth invoice, and waits until it is canceled for a negative number.</summary>
internal sealed class InvoiceSender(CheckoutContext shop)
{
    public async Task SendAsync(SendInvoice item, CancellationToken cancellationToken)
    {
        if (item.Invoice < 0)
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
        if (item.Invoice % 10 == 0)
            throw new CatgaException(CatgaError.Permanent("The customer has no address."));

        shop.Outcomes.Add(new(Guid.NewGuid(), item.BatchId, "sent"));
    }
}

internal sealed class ReportBatchHandler(CheckoutContext shop) : IRequestHandler<ReportBatch>
{
    public ValueTask<CatgaResult<Unit>> HandleAsync(ReportBatch request, CancellationToken cancellationToken)
    {
        shop.Outcomes.Add(new(Guid.NewGuid(), request.BatchId, $"{request.Total}={request.Succeeded}+{request.Failed}+{request.Stopped}"));
        return new(Unit.Value);
    }
}
