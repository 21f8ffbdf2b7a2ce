using System.Globalization;
using System.Text;
using Catga.Dashboard.Lists;
using Catga.Jobs;
using Catga.Jobs.Batches;

namespace Catga.Dashboard.Jobs;

/// <summary>Shows the run of a batch as its progress, under the name of its final command.</summary>
internal static class BatchView
{
    public static ListItem Describe(JobRun run, ListItem item)
    {
        (StoredBatch batch, RunBatchStatus status) = (StoredBatch.Read(run), BatchRuns.ReadStatus(run));
        bool isOpen = run.State == JobRunState.Waiting;
        int ended = status.Total - status.Pending;
        string phase = status switch
        {
            { FinalRunId: not null } when isOpen => " Its final command is waiting, is running or has failed.",
            { IsStopRequested: true } => " It was asked to stop.",
            _ => "",
        };
        return item with
        {
            Name = batch.FinalMessage,
            Time = isOpen ? new("began", At: run.DueAt) : item.Time,
            Content = MessageContentFormatter.ForList(ContentOf(batch)),
            Error = null,
            Activity = string.Create(
                CultureInfo.InvariantCulture,
                $"Batch: {ended:N0} of {status.Total:N0} items have ended, {status.Failed:N0} failed.{phase}"),
            Percent = status.Total == 0 ? 100 : ended * 100 / status.Total,
            Acts = isOpen && status is { FinalRunId: null, IsStopRequested: false } ? [OperatorAction.Stop] : [],
        };
    }

    public static ListItem DescribePage(ListItem item) => item with
    {
        Time = null, Content = "", Activity = "These items of a batch are about to enter their queues.", Acts = [],
    };

    public static ListItemDetails Open(JobRun run, ListItem item)
    {
        RunBatchStatus status = BatchRuns.ReadStatus(run);
        return new(
            item,
            [
                Count("Items", status.Total),
                Count("Pending", status.Pending),
                Count("Succeeded", status.Succeeded),
                Count("Failed", status.Failed),
                Count("Stopped", status.Stopped),
                Count("Skipped", status.Skipped),
                new("Began", At: run.DueAt),
                new("Ended", At: run.EndedAt),
                new("Caller", run.Caller),
                new("Batch ID", $"{run.Id}"),
                new("Trace ID", run.TraceId),
            ],
            MessageContentFormatter.ForOpened(ContentOf(StoredBatch.Read(run))),
            Error: null,
            StackTrace: null,
            run.Headers,
            run.TraceId)
        {
            Related =
            [
                .. status.FinalRunId is { } final ? [new("Final command", final)] : (RelatedItem[])[],
                .. status.FailedRunIds.Select((id, index) => new RelatedItem($"Failed item {index + 1}", id)),
            ],
        };
    }

    private static byte[] ContentOf(StoredBatch batch) => Encoding.UTF8.GetBytes(batch.Final?.Content ?? "");

    private static LabeledValue Count(string label, int count) =>
        new(label, count.ToString("N0", CultureInfo.InvariantCulture));
}
