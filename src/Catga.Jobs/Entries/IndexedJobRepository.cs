namespace Catga.Jobs.Entries;

/// <summary>Reads and changes jobs and runs together with their indexes.</summary>
internal static class IndexedJobRepository
{
    /// <summary>Finds the run with an ID, in a queue or else without one.</summary>
    internal static IEnumerable<JobRun> FindRuns(this IOrderedKeyValueView entries, Guid id) =>
        (entries.Get<JobRun>(JobKeys.OfRun(id, isQueued: true))
            ?? entries.Get<JobRun>(JobKeys.OfRun(id, isQueued: false))) is { } run ? [run] : [];

    /// <summary>Reads the run of an entry of an index.</summary>
    internal static JobRun RunOf(this IOrderedKeyValueView entries, string indexKey, bool isQueued = true) =>
        entries.Get<JobRun>(JobKeys.OfRun(JobKeys.IdIn(indexKey), isQueued))!;

    /// <summary>Makes all changes, or none if a record has another version.</summary>
    internal static bool TryApply(this IOrderedKeyValueView entries, JobChanges changes)
    {
        (JobRecord Job, JobRecord? Stored)[] jobs =
        [
            .. changes.Jobs.Concat(changes.RemovedJobs)
                .Select(job => (job, entries.Get<JobRecord>(JobKeys.Jobs + job.Name))),
        ];
        (JobRun Run, JobRun? Stored)[] runs =
            [.. changes.Runs.Concat(changes.RemovedRuns).Select(run => (run, entries.Get<JobRun>(KeyOf(run))))];
        CoordinationRecord? coordination = changes.Coordination ?? changes.RemovedCoordination;
        string? storedCoordination =
            coordination is null ? null : entries.Get<string>(JobKeys.CoordinationRecords + coordination.Name);
        if (Array.Exists(jobs, each => (each.Stored?.Version ?? 0) != each.Job.Version)
            || Array.Exists(runs, each => (each.Stored?.Version ?? 0) != each.Run.Version)
            || changes.Runs.Any(run => run.Version == 0 && entries.FindRuns(run.Id).Any()
                && changes.RemovedRuns.All(removed => removed.Id != run.Id))
            || (coordination is not null
                && ParseCoordinationRecord(coordination.Name, storedCoordination).Version != coordination.Version))
        {
            return false;
        }

        foreach (JobRecord stored in jobs.Select(each => each.Stored).OfType<JobRecord>())
            Remove(entries, stored);
        foreach (JobRun stored in runs.Select(each => each.Stored).OfType<JobRun>())
            Remove(entries, stored);
        foreach (JobRecord job in changes.Jobs)
            Put(entries, job with { Version = job.Version + 1 });
        foreach (JobRun run in changes.Runs)
            Put(entries, run with { Version = run.Version + 1 });
        foreach ((string entry, bool isAdded) in changes.Handlers)
        {
            if (isAdded)
                entries.Put(JobKeys.Handlers + IHandlerDescriptorStore.KeyOf(entry), entry);
            else
                entries.Delete(JobKeys.Handlers + IHandlerDescriptorStore.KeyOf(entry));
        }

        if (changes.Coordination is { } kept)
            entries.Put(JobKeys.CoordinationRecords + kept.Name,
                $"{kept.Version + 1} {kept.SilentMilliseconds} {kept.Progress}");
        else if (coordination is not null)
            entries.Delete(JobKeys.CoordinationRecords + coordination.Name);
        return true;
    }

    /// <summary>Parses a coordination record, stored as a string so that any serializer can write it.</summary>
    internal static CoordinationRecord ParseCoordinationRecord(string name, string? text) =>
        text?.Split(' ', 3) is [var version, var silence, var progress]
        ? new(
            name,
            long.Parse(version, provider: null),
            progress.Length > 0 ? progress : null,
            int.Parse(silence, provider: null))
        : new(name, Version: 0);

    private static string KeyOf(JobRun run) => JobKeys.OfRun(run.Id, run.Queue is not null);

    private static void Put(IOrderedKeyValueView entries, JobRecord job)
    {
        entries.Put(JobKeys.Jobs + job.Name, job);
        if (job.NextRun is { } next)
            entries.Put(JobKeys.OfNext(job.Name, next), job.Name);
    }

    private static void Put(IOrderedKeyValueView entries, JobRun run)
    {
        entries.Put(KeyOf(run), run);
        foreach ((string key, string value) in JobKeys.IndexesOf(run))
            entries.Put(key, value);
    }

    private static void Remove(IOrderedKeyValueView entries, JobRecord job)
    {
        entries.Delete(JobKeys.Jobs + job.Name);
        if (job.NextRun is { } next)
            entries.Delete(JobKeys.OfNext(job.Name, next));
    }

    private static void Remove(IOrderedKeyValueView entries, JobRun run)
    {
        entries.Delete(KeyOf(run));
        foreach ((string key, _) in JobKeys.IndexesOf(run))
            entries.Delete(key);
    }
}
