using System.Globalization;
using System.Text;
using Catga.Dashboard.Lists;
using Catga.Jobs;
using Catga.Jobs.Batches;
using static System.FormattableString;

namespace Catga.Dashboard.Jobs;

/// <summary>Shows the run of a batch as its progress, with the name of its final command.</summary>
internal static class BatchView
{
    /// <summary>Describes a batch. <paramref name="next"/> is its first pending item, if that is known.</summary>
    public static ListItem Describe(JobRun run, ListItem item, ListItem? next)
    {
        StoredBatch batch = StoredBatch.Read(run);
        RunBatchStatus status = BatchRuns.ReadStatus(run);
        int ended = status.Total - status.Pending;
        ListItem? awaited = next?.State is ItemState.Waiting or ItemState.Retried ? next : null;
        string reason = (status, awaited) switch
        {
            ({ IsStopRequested: true, Pending: > 0 }, _) => " It is being stopped.",
            (_, { State: ItemState.Retried }) => " It is waiting for items that are being retried.",
            (_, not null) => " It is waiting for items that have not started.",
            _ when batch.FinalOutcome == ItemOutcome.Failed => " Its final command has failed.",
            _ when batch.FinalOutcome == ItemOutcome.Stopped => " Its final command was stopped.",
            ({ State: JobRunState.Running, Pending: 0 }, _) => " It is waiting for its final command.",
            _ => "",
        };
        bool canStop = BatchRuns.HasOpenItems(run) && !status.IsStopRequested;
        bool canRetry = status.Failed + status.Stopped > 0 || awaited?.State == ItemState.Retried
            || (run.EndedAt is not null && status.Pending > 0);
        return item with
        {
            Name = batch.FinalMessage,
            IsBatch = true,
            State = awaited?.State ?? RunList.StateOf(run with { State = status.State }),
            Place = null,
            Time = awaited?.State == ItemState.Retried ? awaited.Time
                : run.EndedAt is null ? new("began", At: run.DueAt)
                : item.Time,
            Content = MessageContentFormatter.ForList(ContentOf(batch)),
            Error = awaited?.Error,
            Activity = Invariant($"{status.Succeeded:N0} of {status.Total:N0} items have succeeded")
                + Mention(status.Failed, "failed") + Mention(status.Stopped, "stopped")
                + Mention(status.Skipped, "skipped") + $".{reason}",
            Percent = status.Pending > 0 ? ended * 100 / status.Total : null,
            Acts =
            [
                .. canRetry ? [OperatorAction.Retry] : (OperatorAction[])[],
                .. canStop ? [OperatorAction.Stop] : (OperatorAction[])[],
            ],
        };
    }

    public static ListItem DescribePage(ListItem item) => item with
    {
        Time = null, Content = "", Activity = "These items of a batch are about to enter their queues.", Acts = [],
    };

    public static ListItemDetails Open(JobRun run, ListItem item)
    {
        RunBatchStatus status = BatchRuns.ReadStatus(run);
        (string Label, string State, int Count)[] lists =
            [("All", "all", status.Total), ("Failed", "failed", status.Failed), ("Stopped", "stopped", status.Stopped)];
        return new(
            item,
            [
                Count("Items", status.Total),
                Count("Pending", status.Pending),
                Count("Succeeded", status.Succeeded),
                Count("Failed", status.Failed),
                Count("Stopped", status.Stopped),
                Count("Skipped", status.Skipped),
                new("Next attempt", At: item.State == ItemState.Retried ? item.Time?.At : null),
                new("Began", At: run.DueAt),
                new("Ended", At: run.EndedAt),
                new("Caller", run.Caller),
                new("Batch ID", $"{run.Id}"),
                new("Trace ID", run.TraceId),
            ],
            MessageContentFormatter.ForOpened(ContentOf(StoredBatch.Read(run))),
            item.Error,
            StackTrace: null,
            run.Headers,
            run.TraceId)
        {
            Related =
            [
                .. lists.Where(list => list.Count > 0)
                    .Select(list => new RelatedItem($"{list.Label} items", $"#runs?state={list.State}&batch={run.Id}")),
                .. status.FinalRunId is { } final ? [new("Final command", $"#runs/{final}")] : (RelatedItem[])[],
            ],
        };
    }

    private static string Mention(int count, string outcome) => count == 0 ? "" : Invariant($", {count:N0} {outcome}");

    private static byte[] ContentOf(StoredBatch batch) => Encoding.UTF8.GetBytes(batch.Final?.Content ?? "");

    private static LabeledValue Count(string label, int count) =>
        new(label, count.ToString("N0", CultureInfo.InvariantCulture));
}
