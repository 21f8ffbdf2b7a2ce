using System.Security.Cryptography;
using System.Text;
using Catga.Jobs.Planning;

namespace Catga.Jobs.Batches;

/// <summary>Creates and reads the run that represents a batch. It has no clock and no store.</summary>
/// <remarks>
/// That run waits in a queue that no worker serves, and is never due. Releases without batches therefore neither claim
/// it nor report it as stuck.
/// </remarks>
internal static class BatchRuns
{
    internal const string Queue = "catga.batches";
    internal const string Message = "catga.jobs.batch";
    internal const string PageMessage = "catga.jobs.batch_page";
    internal const int MaxItems = 100_000;

    private const int MaxFailedRunIds = 100;

    // StartAt is the time of the last sweep plus 1,000 years, so the queue's first run has the oldest sweep.
    private static readonly TimeSpan SweepOffset = TimeSpan.FromDays(365_000);

    /// <summary>Finds the open batches and their pages.</summary>
    internal static RunQuery Open { get; } = new(Queue, RunStage.Ready, int.MaxValue);

    internal static bool IsBatch(JobRun run) => run is { Queue: Queue, Message: Message };

    internal static bool IsPage(JobRun run) => run is { Queue: Queue, Message: PageMessage };

    internal static bool IsStopRequested(JobRun batch) => batch.Error == JobRun.StopRequested;

    /// <summary>Whether a batch's final command contains a search's text. The rest is compressed.</summary>
    internal static bool HasText(JobRun run, string text) =>
        IsBatch(run) && StoredBatch.Read(run) is var batch && new RunSearch { Text = text }
            .Matches(run with { Message = batch.FinalMessage, Content = batch.Final?.Content ?? "", Error = null });

    /// <summary>Records the stored ID of a batch in an item, and the ID that a tenant has chosen, if any.</summary>
    internal static JobRun NameIn(JobRun item, Guid id, Guid? chosenId) =>
        item.WithHeader(JobRun.BatchHeader, $"{id} {chosenId}".TrimEnd());

    internal static JobRun NameIn(JobRun item, JobRun batch) => NameIn(item, batch.Id, TenantRuns.FindChosenId(batch));

    /// <summary>Returns the time at which a batch last began to read all its open items.</summary>
    internal static DateTimeOffset SweptAt(JobRun batch) => batch.StartAt - SweepOffset;

    internal static JobRun WithSweep(JobRun batch, DateTimeOffset time) =>
        batch with { StartAt = JobPlanner.Round(time) + SweepOffset };

    internal static JobRun Create(Guid id, Guid firstId, JobRun[] items, JobRun final, string context)
    {
        using IncrementalHash digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (JobRun run in items.Append(final))
            digest.AppendData(Encoding.UTF8.GetBytes($"{run.Message} {run.Content}\0"));
        digest.AppendData(Encoding.UTF8.GetBytes(context));
        StoredBatch content = new(final.Message, firstId, Convert.ToHexStringLower(digest.GetCurrentHash()), "", final);
        JobRun batch = final with
        {
            Id = id,
            Queue = Queue,
            Key = null,
            Message = Message,
            Content = content.WithOutcomes(new ItemOutcome[items.Length]).Write(),
        };
        return WithSweep(batch, final.DueAt);
    }

    internal static RunBatchStatus ReadStatus(JobRun run)
    {
        StoredBatch batch = StoredBatch.Read(run);
        ItemOutcome[] outcomes = batch.ReadOutcomes();
        return new()
        {
            Id = run.Id,
            State = batch.FinalOutcome == ItemOutcome.Failed ? JobRunState.Failed
                : run.EndedAt is null ? JobRunState.Running
                : run.State == JobRunState.Cancelled || outcomes.Contains(ItemOutcome.Stopped) ? JobRunState.Cancelled
                : outcomes.Contains(ItemOutcome.Failed) ? JobRunState.Failed
                : outcomes.Contains(ItemOutcome.Pending) ? JobRunState.Running
                : JobRunState.Succeeded,
            Total = outcomes.Length,
            Pending = outcomes.AsSpan().Count(ItemOutcome.Pending),
            Succeeded = outcomes.AsSpan().Count(ItemOutcome.Succeeded),
            Failed = outcomes.AsSpan().Count(ItemOutcome.Failed),
            Stopped = outcomes.AsSpan().Count(ItemOutcome.Stopped),
            Skipped = outcomes.AsSpan().Count(ItemOutcome.Skipped),
            FailedRunIds = [.. batch.FindItems(outcomes, start: 0, ItemOutcome.Failed).Take(MaxFailedRunIds)],
            IsStopRequested = IsStopRequested(run),
            FinalRunId = batch.Final is null ? StoredBatch.IdAt(batch.FirstId, outcomes.Length) : null,
        };
    }

    /// <summary>Plans a request to stop a batch.</summary>
    internal static CatgaResult<JobChanges> PlanStop(JobRun batch) =>
        IsStopRequested(batch) ? new JobChanges()
        : HasOpenItems(batch) ? new JobChanges { Runs = [batch with { Error = JobRun.StopRequested, BeganAt = null }] }
        : CatgaError.Conflict("All items of the batch have already ended.");

    /// <summary>Whether a batch still waits for an item, or has not noticed that all have ended.</summary>
    internal static bool HasOpenItems(JobRun run) => run.State == JobRunState.Waiting
        && StoredBatch.Read(run) is var batch
        && (batch.Final is not null || batch.FindItems(ItemOutcome.Pending).Any());

    /// <summary>Whether any ID is an item's. Preview 9 copies an item's headers to the runs it causes.</summary>
    internal static bool HasAnyItem(JobRun run, IEnumerable<Guid> ids)
    {
        StoredBatch batch = StoredBatch.Read(run);
        int count = batch.ReadOutcomes().Length;
        return ids.Any(id => batch.IndexOf(id, count) is not null);
    }

    /// <summary>Lets a batch wait for items again. Its final command is not enqueued a second time.</summary>
    /// <returns>The changed batch; null if an earlier release has canceled it before its final command.</returns>
    internal static JobRun? Reopen(JobRun run, IEnumerable<Guid> retried, DateTimeOffset now)
    {
        StoredBatch batch = StoredBatch.Read(run);
        ItemOutcome[] outcomes = batch.ReadOutcomes();
        if (run.EndedAt is not null && batch.Final is not null)
            return null;

        // A stop that has not reached all items yet must not be lost.
        if (!outcomes.Contains(ItemOutcome.Pending))
            run = run with { Error = null };
        foreach (int index in retried.Select(id => batch.IndexOf(id, outcomes.Length)).OfType<int>())
            outcomes[index] = ItemOutcome.Pending;
        if (run.EndedAt is not null)
        {
            run = WithSweep(run with { State = JobRunState.Waiting, EndedAt = null }, now);
            if (batch.FinalOutcome is ItemOutcome.Pending or ItemOutcome.Failed)
                batch = batch with { FinalOutcome = ItemOutcome.Succeeded };
        }

        return run with { Content = batch.WithOutcomes(outcomes).Write() };
    }

    internal static CatgaError NotFound(Guid id) => CatgaError.NotFound(
        $"There is no batch with the ID {id}. A batch that has ended is kept for the ReplyWindow of its store.");
}
