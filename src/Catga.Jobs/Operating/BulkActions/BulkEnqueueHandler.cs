namespace Catga.Jobs.Operating;

/// <summary>Adds many runs atomically, in a process with store access. Each ID is checked as for one run.</summary>
internal sealed class BulkEnqueueHandler(IRunStore store, DuplicateRunIdPolicy duplicates)
    : IRequestHandler<EnqueueRuns, Unit>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(EnqueueRuns request, CancellationToken cancellationToken)
    {
        JobRun[] runs = [.. request.Runs.DistinctBy(run => (run.Id, run.Message, run.Content))];
        if (runs.CountBy(run => run.Id).FirstOrDefault(id => id.Value > 1) is { Value: > 1, Key: var shared })
            return CatgaError.Conflict($"Two different commands have the ID {shared}. Nothing was enqueued.");

        for (int attempt = 0; attempt < JobChangeHandler.MaxConflictAttempts; attempt++)
        {
            Guid[] ids = [.. runs.Where(run => attempt > 0 || run.HasOwnId).Select(run => run.Id)];
            IReadOnlyList<JobRun> found = await store.FindRunsAsync(ids, cancellationToken).ConfigureAwait(false);
            CatgaResult<JobChanges> plan =
                await PlanAsync(runs, found.ToLookup(run => run.Id), cancellationToken).ConfigureAwait(false);
            if (!plan.TryGetValue(out JobChanges? changes, out CatgaError? error))
                return error;
            if (changes.Runs.Count > 0
                && !await store.Queues.TryAddAllAsync(changes, cancellationToken).ConfigureAwait(false))
            {
                continue;
            }

            foreach (JobRun first in changes.Runs.DistinctBy(run => run.Queue))
                store.Announce(first.Queue!);
            return Unit.Value;
        }

        return JobChangeHandler.KeepsChanging;
    }

    private async ValueTask<CatgaResult<JobChanges>> PlanAsync(
        JobRun[] runs, ILookup<Guid, JobRun> found, CancellationToken cancellationToken)
    {
        List<JobRun> added = [];
        List<JobRun> removed = [];
        foreach (JobRun run in runs)
        {
            if (found[run.Id].FirstOrDefault() is not { } stored)
            {
                added.Add(run);
            }
            else if (DuplicateRunIdPolicy.Replaces(stored, run))
            {
                JobChanges replacement =
                    await duplicates.ReplaceAsync(stored, run, cancellationToken).ConfigureAwait(false);
                added.AddRange(replacement.Runs);
                removed.AddRange(replacement.RemovedRuns);
            }
            else if (duplicates.ResolveDuplicate(stored, run).Error is { } error)
            {
                return error;
            }
        }

        return new JobChanges { Runs = added, RemovedRuns = removed };
    }
}
