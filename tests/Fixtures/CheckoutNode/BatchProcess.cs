using Catga;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;

namespace CheckoutNode;

internal sealed class Batch
{
    public required Guid Id { get; init; }
    public required int Total { get; init; }
    public required DateTime Deadline { get; init; }
    public int Succeeded { get; set; }
    public int Failed { get; set; }
    public int Stopped { get; set; }
    public bool HasEnded { get; set; }
}

internal sealed record StartBatch(Guid BatchId, int[] Invoices) : ICommand;

internal sealed record SendInvoice(Guid BatchId, int Invoice) : ICommand;

internal sealed record ExpireBatches : ICommand;

internal sealed record ReportBatch(Guid BatchId, int Total, int Succeeded, int Failed, int Stopped) : ICommand;

internal sealed class BatchTracker(CheckoutContext shop, IJobScheduler jobs)
{
    // The update locks the row until the commit, so exactly one transaction sees the batch end.
    public async ValueTask CountAsync(
        Guid id, int succeeded = 0, int failed = 0, int stopped = 0, bool hasExpired = false,
        CancellationToken cancellationToken = default)
    {
        IQueryable<Batch> open = shop.Batches.AsNoTracking().Where(batch => batch.Id == id && !batch.HasEnded);
        int updated = await open.ExecuteUpdateAsync(
            set => set
                .SetProperty(batch => batch.Succeeded, batch => batch.Succeeded + succeeded)
                .SetProperty(batch => batch.Failed, batch => batch.Failed + failed)
                .SetProperty(batch => batch.Stopped, batch => batch.Stopped + stopped),
            cancellationToken);
        Batch? counts = updated == 0 ? null : await open.SingleAsync(cancellationToken);
        if (counts is null || (!hasExpired && counts.Succeeded + counts.Failed + counts.Stopped < counts.Total))
            return;

        await open.ExecuteUpdateAsync(set => set.SetProperty(batch => batch.HasEnded, true), cancellationToken);
        ReportBatch report = new(id, counts.Total, counts.Succeeded, counts.Failed, counts.Stopped);
        _ = (await jobs.EnqueueAsync(report, cancellationToken: cancellationToken)).GetValueOrThrow();
    }
}

internal sealed class BatchProcess(CheckoutContext shop, BatchTracker tracker, IJobScheduler jobs, TimeProvider clock)
    : IRequestHandler<StartBatch>, IRequestHandler<ExpireBatches>,
        INotificationHandler<RunFailed<SendInvoice>>, INotificationHandler<RunStopped<SendInvoice>>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(StartBatch request, CancellationToken cancellationToken)
    {
        Guid id = request.BatchId;
        SendInvoice[] items = [.. request.Invoices.Select(invoice => new SendInvoice(id, invoice))];
        shop.Batches.Add(new() { Id = id, Total = items.Length, Deadline = clock.GetUtcNow().UtcDateTime.AddDays(1) });
        await shop.SaveChangesAsync(cancellationToken);
        _ = (await jobs.EnqueueManyAsync(items, cancellationToken: cancellationToken)).GetValueOrThrow();

        // An empty batch ends at once.
        await tracker.CountAsync(id, cancellationToken: cancellationToken);
        return Unit.Value;
    }

    public async ValueTask<CatgaResult<Unit>> HandleAsync(ExpireBatches request, CancellationToken cancellationToken)
    {
        DateTime now = clock.GetUtcNow().UtcDateTime;
        IQueryable<Batch> overdue = shop.Batches.Where(batch => !batch.HasEnded && batch.Deadline < now);
        foreach (Guid id in await overdue.Select(batch => batch.Id).ToListAsync(cancellationToken))
            await tracker.CountAsync(id, hasExpired: true, cancellationToken: cancellationToken);
        return Unit.Value;
    }

    public ValueTask HandleAsync(RunFailed<SendInvoice> failure, CancellationToken cancellationToken) =>
        tracker.CountAsync(failure.Command.BatchId, failed: 1, cancellationToken: cancellationToken);

    public ValueTask HandleAsync(RunStopped<SendInvoice> stop, CancellationToken cancellationToken) =>
        tracker.CountAsync(stop.Command.BatchId, stopped: 1, cancellationToken: cancellationToken);
}

[Background(Queue = "invoices")]
internal sealed class SendInvoiceHandler(InvoiceSender sender, BatchTracker tracker) : IRequestHandler<SendInvoice>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(SendInvoice request, CancellationToken cancellationToken)
    {
        await sender.SendAsync(request, cancellationToken);

        // Count last, because other items wait for the row until this transaction commits.
        await tracker.CountAsync(request.BatchId, succeeded: 1, cancellationToken: cancellationToken);
        return Unit.Value;
    }
}
