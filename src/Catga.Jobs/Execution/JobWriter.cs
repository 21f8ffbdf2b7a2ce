using Catga.Cluster;
using Catga.Telemetry;

namespace Catga.Jobs.Execution;

/// <summary>Stores many changes together. If one of them is wrong or too large, the others are still stored.</summary>
internal sealed class JobWriter(
    IRunStore store, JobHistoryTrimmer history, IRunEventFactory events, WorkLogger<JobWriter> logger)
{
    /// <summary>Stores changes. A run that fails or stops is stored atomically with its events.</summary>
    /// <returns>The runs of the changes that are stored, with their new versions.</returns>
    internal async Task<IReadOnlyList<JobRun>> SaveAsync(JobChanges[] changes, CancellationToken cancellationToken)
    {
        if (!Array.Exists(changes, MayHaveEvents))
            return await SaveTogetherAsync(changes, cancellationToken).ConfigureAwait(false);

        JobChanges[] complete = await events.AddEventsAsync(changes, cancellationToken).ConfigureAwait(false);
        HashSet<Guid> given = [.. changes.SelectMany(change => change.Runs).Select(run => run.Id)];
        IReadOnlyList<JobRun> saved = await SaveTogetherAsync(complete, cancellationToken).ConfigureAwait(false);
        return [.. saved.Where(run => given.Contains(run.Id))];
    }

    /// <inheritdoc cref="IRunEventFactory.AddEventsAsync"/>
    internal async ValueTask<JobChanges> AddEventsAsync(JobChanges change, CancellationToken cancellationToken) =>
        (await events.AddEventsAsync([change], cancellationToken).ConfigureAwait(false))[0];

    private static bool MayHaveEvents(JobChanges change) =>
        change.Runs.Any(static run => run.State == JobRunState.Failed || run.NeedsStopEvent)
        || change.RemovedRuns.Any(static run => run.NeedsStopEvent);

    private async Task<IReadOnlyList<JobRun>> SaveTogetherAsync(
        JobChanges[] changes, CancellationToken cancellationToken)
    {
        if (changes.Length == 0)
            return [];

        JobChanges all = new()
        {
            Jobs = [.. changes.SelectMany(change => change.Jobs)],
            Runs = [.. changes.SelectMany(change => change.Runs)],
            RemovedRuns = [.. changes.SelectMany(change => change.RemovedRuns)],
        };

        // An abandoned attempt can end in the same batch as the next attempt of that run.
        bool hasRepeats = changes.Length > 1 && all.Runs.DistinctBy(run => run.Id).Count() < all.Runs.Count;
        bool? isSaved = hasRepeats ? false : await TrySaveAsync(all, cancellationToken).ConfigureAwait(false);
        if (isSaved == true)
            return Report(all.Runs);
        if (changes.Length == 1)
        {
            return isSaved is null
                ? await SaveSmallerAsync(all, cancellationToken).ConfigureAwait(false)
                : await ResolveAsync(all, cancellationToken).ConfigureAwait(false);
        }

        return
        [
            .. await SaveTogetherAsync(changes[..(changes.Length / 2)], cancellationToken).ConfigureAwait(false),
            .. await SaveTogetherAsync(changes[(changes.Length / 2)..], cancellationToken).ConfigureAwait(false),
        ];
    }

    /// <summary>Stores as many leading steps as the store accepts at once, or none if a record has changed.</summary>
    /// <param name="steps">The changed runs of each step. A later step can repeat a run.</param>
    /// <param name="queueVersion">The queue version from before the runs were read; null if none is needed.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The runs that are stored, with their new versions.</returns>
    internal async Task<IReadOnlyList<JobRun>> SaveFirstAsync(
        IReadOnlyList<JobRun[]> steps, CoordinationRecord? queueVersion, CancellationToken cancellationToken)
    {
        for (int count = steps.Count; count > 0; count /= 2)
        {
            JobChanges changes = new()
            {
                Runs = [.. steps.Take(count).SelectMany(step => step).DistinctBy(run => run.Id)],
                Coordination = queueVersion
            };
            bool? isSaved = count == 1
                ? await store.SaveAsync(changes, cancellationToken).ConfigureAwait(false)
                : await TrySaveAsync(changes, cancellationToken).ConfigureAwait(false);
            if (isSaved is not null)
                return isSaved.Value ? [.. changes.Runs.Select(Stored)] : [];
        }

        return [];
    }

    /// <summary>Returns whether the changes are stored; null if they are too large, or a value is rejected.</summary>
    private async Task<bool?> TrySaveAsync(JobChanges changes, CancellationToken cancellationToken)
    {
        try
        {
            return await store.SaveAsync(changes, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (IsTooLarge(failure) || store.HasRefusedValue(failure))
        {
            return null;
        }
    }

    // First the errors are reduced. A run that is still too large fails without its content, which a job still has.
    private async Task<IReadOnlyList<JobRun>> SaveSmallerAsync(JobChanges change, CancellationToken cancellationToken)
    {
        JobRun[] runs =
        [
            .. change.Runs.Select(run => (run.EndedAt is null ? run.WithResult(null) : run) with
            {
                Error = run.Error is null ? null : StorableErrorText.Reduce(run.Error),
                StackTrace = null,
                Content = run.State is JobRunState.Missed or JobRunState.Skipped ? "" : run.Content,
            }),
        ];
        try
        {
            return await SaveAsync(runs).ConfigureAwait(false);
        }
        catch (Exception failure) when (store.HasRefusedValue(failure))
        {
            runs = [.. runs.Select(run =>
                run with { Error = run.Error is null ? null : StorableErrorText.Substitute })];
        }
        catch (Exception failure) when (IsTooLarge(failure))
        {
            runs = Array.ConvertAll(runs, RemoveContent);
        }

        return await SaveAsync(runs).ConfigureAwait(false);

        async Task<IReadOnlyList<JobRun>> SaveAsync(JobRun[] smaller) =>
            await store.SaveAsync(change with { Runs = smaller }, cancellationToken).ConfigureAwait(false)
                ? Report(smaller)
                : [];
    }

    private static JobRun RemoveContent(JobRun run) => run.EndedAt is not null
        ? run.WithResult(null) with { Content = "" }
        : run with
        {
            State = JobRunState.Failed,
            EndedAt = run.StartAt,
            Content = "",
            Error = "The command is too large for a single store transaction.",
        };

    // The response to an earlier attempt of the same change may have been lost; the store then has exactly these runs.
    // Or a run exists already, for example because the job was removed and added again: it does not run twice, and the
    // rest of the change is stored. Any other change has lost a race, and the next pass reads the current state.
    private async Task<IReadOnlyList<JobRun>> ResolveAsync(JobChanges change, CancellationToken cancellationToken)
    {
        if (change.Runs.Count == 0)
            return [];

        IReadOnlyList<JobRun> stored = await store
            .FindRunsAsync([.. change.Runs.Select(run => run.Id)], cancellationToken).ConfigureAwait(false);
        if (change.Runs.Select(Stored).All(stored.Contains))
            return Report(change.Runs);

        JobRun[] rest = [.. change.Runs.Where(run => run.Version > 0 || stored.All(other => other.Id != run.Id))];
        return rest.Length < change.Runs.Count
            ? await SaveTogetherAsync([change with { Runs = rest }], cancellationToken).ConfigureAwait(false)
            : [];
    }

    /// <summary>Tells the log, the metrics, the history and the workers what has been stored.</summary>
    private JobRun[] Report(IReadOnlyList<JobRun> runs)
    {
        foreach (JobRun run in runs)
        {
            bool isGivenUp = run.State is JobRunState.Failed or JobRunState.Skipped or JobRunState.Missed;
            using IDisposable? scope = isGivenUp ? RunMetrics.LogScopeOf(run).Begin(logger) : null;
            if (run.State == JobRunState.Failed)
                JobLog.GivenUp(logger, run.Message, run.Id, run.Starts, run.Error);
            else if (isGivenUp)
                JobLog.NotRun(logger, run.Job, run.DueAt, run.Error);
            if (isGivenUp)
                RunMetrics.RecordGivenUp(run);
            if (run.EndedAt is not null)
                history.RecordGrowth(run);
        }

        foreach (string queue in runs.Where(run => run.State == JobRunState.Waiting)
            .Select(run => run.Queue).OfType<string>().Distinct(StringComparer.Ordinal))
        {
            store.Announce(queue);
        }

        return [.. runs.Select(Stored)];
    }

    private bool IsTooLarge(Exception failure) => store.FindRefusal(failure)?.Code == ClusterErrorCodes.TooLarge;

    private static JobRun Stored(JobRun run) => run with { Version = run.Version + 1 };
}
