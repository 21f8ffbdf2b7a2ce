using Catga;
using Catga.Jobs;

namespace CheckoutNode;

internal sealed record SendInvoice(int Invoice) : ICommand;

internal sealed record ReportBatch(Guid BatchId) : ICommand;

internal sealed class ReportBatchHandler(IJobScheduler jobs, InvoiceReports reports) : IRequestHandler<ReportBatch>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(ReportBatch request, CancellationToken cancellationToken)
    {
        RunBatchStatus batch = (await jobs.GetBatchAsync(request.BatchId, cancellationToken)).GetValueOrThrow();
        reports.Add(batch.Id, batch.Total, batch.Succeeded, batch.Failed, batch.Stopped);
        return Unit.Value;
    }
}
