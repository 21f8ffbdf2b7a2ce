namespace Catga.Jobs;

/// <summary>Stores jobs and their runs.</summary>
/// <remarks>
/// Catga runs jobs only from the application's database or the replicated store. If the application registers its own
/// implementation, Catga moves all of its records to that store at startup.
/// </remarks>
public interface IJobStore
{
    /// <summary>
    /// Whether the caller is in a transaction on this store. If so, <see cref="SaveAsync"/> is part of that
    /// transaction.
    /// </summary>
    bool IsInTransaction { get; }

    /// <summary>Reads jobs, ordered by name.</summary>
    /// <param name="after">Reads only jobs whose names sort after this one; null to start with the first job.</param>
    /// <param name="max">The maximum number of jobs; at least 1.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The jobs.</returns>
    ValueTask<IReadOnlyList<JobRecord>> ReadJobsAsync(
        string? after, int max, CancellationToken cancellationToken = default);

    /// <summary>Finds jobs by name.</summary>
    /// <param name="names">The names.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The jobs that exist, in any order.</returns>
    ValueTask<IReadOnlyList<JobRecord>> FindJobsAsync(
        IReadOnlyCollection<string> names, CancellationToken cancellationToken = default);

    /// <summary>Finds the jobs whose next run is due first.</summary>
    /// <param name="max">The maximum number of jobs; at least 1.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The jobs that have a next run, ordered by its due time.</returns>
    ValueTask<IReadOnlyList<JobRecord>> FindNextJobsAsync(int max, CancellationToken cancellationToken = default);

    /// <summary>Finds runs by ID.</summary>
    /// <param name="ids">The IDs.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The runs that exist, in any order.</returns>
    ValueTask<IReadOnlyList<JobRun>> FindRunsAsync(
        IReadOnlyCollection<Guid> ids, CancellationToken cancellationToken = default);

    /// <summary>Finds runs by state.</summary>
    /// <param name="state">The state.</param>
    /// <param name="max">The maximum number of runs; at least 1.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The runs, ordered by <see cref="JobRun.StartAt"/>.</returns>
    ValueTask<IReadOnlyList<JobRun>> FindRunsAsync(
        JobRunState state, int max, CancellationToken cancellationToken = default);

    /// <summary>Reads the newest runs of a job.</summary>
    /// <param name="job">The name of the job.</param>
    /// <param name="max">The maximum number of runs; at least 1.</param>
    /// <param name="until">Excludes runs that are due after this time; null to read all runs.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>The runs, latest due time first.</returns>
    ValueTask<IReadOnlyList<JobRun>> ReadHistoryAsync(
        string job, int max, DateTimeOffset? until = null, CancellationToken cancellationToken = default);

    /// <summary>Stores all changes, or none if one of the records was modified concurrently.</summary>
    /// <param name="changes">The changes.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting.</param>
    /// <returns>
    /// True if the changes were stored, in which case each record has the next <see cref="JobRecord.Version"/>. False
    /// if nothing was stored because a record has a different version, already exists or no longer exists.
    /// </returns>
    ValueTask<bool> SaveAsync(JobChanges changes, CancellationToken cancellationToken = default);
}

/// <summary>A set of job and run changes that are stored together.</summary>
public sealed record JobChanges
{
    /// <summary>The jobs to add (with version 0) or to replace.</summary>
    public IReadOnlyList<JobRecord> Jobs { get; init; } = [];

    /// <summary>The runs to add (with version 0) or to replace.</summary>
    public IReadOnlyList<JobRun> Runs { get; init; } = [];

    /// <summary>The jobs to remove.</summary>
    public IReadOnlyList<JobRecord> RemovedJobs { get; init; } = [];

    /// <summary>The runs to remove.</summary>
    public IReadOnlyList<JobRun> RemovedRuns { get; init; } = [];

    /// <summary>The coordination record to add or to replace.</summary>
    internal CoordinationRecord? Coordination { get; init; }

    internal CoordinationRecord? RemovedCoordination { get; init; }

    /// <summary><see cref="IHandlerDescriptorStore"/> entries to add or remove, if its keys are ordered.</summary>
    internal IReadOnlyList<(string Entry, bool IsAdded)> Handlers { get; init; } = [];
}
