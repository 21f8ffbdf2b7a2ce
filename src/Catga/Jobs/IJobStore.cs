namespace Catga.Jobs;

/// <summary>
/// Stores jobs and their runs. The replicated store and the application's database implement this interface.
/// </summary>
/// <remarks>Only the leader starts runs, but every node can write if its store allows it.</remarks>
public interface IJobStore
{
    /// <summary>
    /// Whether the caller is in a transaction of this store. <see cref="SaveAsync"/> then belongs to the transaction.
    /// </summary>
    bool IsInTransaction { get; }

    /// <summary>Reads jobs in the order of their names.</summary>
    /// <param name="after">Only jobs with a later name are read; null to start with the first one.</param>
    /// <param name="max">The maximum number of jobs; at least 1.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>The jobs.</returns>
    ValueTask<IReadOnlyList<JobRecord>> ReadJobsAsync(
        string? after, int max, CancellationToken cancellationToken = default);

    /// <summary>Finds jobs by their names.</summary>
    /// <param name="names">The names.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>The jobs that exist, in any order.</returns>
    ValueTask<IReadOnlyList<JobRecord>> FindJobsAsync(
        IReadOnlyCollection<string> names, CancellationToken cancellationToken = default);

    /// <summary>Finds the jobs whose next run is due first.</summary>
    /// <param name="max">The maximum number of jobs; at least 1.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>Jobs that have a next run, in the order of that time.</returns>
    ValueTask<IReadOnlyList<JobRecord>> FindNextJobsAsync(int max, CancellationToken cancellationToken = default);

    /// <summary>Finds runs by their ids.</summary>
    /// <param name="ids">The ids.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>The runs that exist, in any order.</returns>
    ValueTask<IReadOnlyList<JobRun>> FindRunsAsync(
        IReadOnlyCollection<Guid> ids, CancellationToken cancellationToken = default);

    /// <summary>Finds runs by their state.</summary>
    /// <param name="state">The state.</param>
    /// <param name="max">The maximum number of runs; at least 1.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>The runs in the order of <see cref="JobRun.StartAt"/>.</returns>
    ValueTask<IReadOnlyList<JobRun>> FindRunsAsync(
        JobRunState state, int max, CancellationToken cancellationToken = default);

    /// <summary>Reads the newest runs of a job.</summary>
    /// <param name="job">The name of the job; empty for the delayed commands that are in no queue.</param>
    /// <param name="max">The maximum number of runs; at least 1.</param>
    /// <param name="until">Later runs are not read, such as delayed commands that wait; null to read all.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>The runs, with the one that was due last at the beginning.</returns>
    ValueTask<IReadOnlyList<JobRun>> ReadHistoryAsync(
        string job, int max, DateTimeOffset? until = null, CancellationToken cancellationToken = default);

    /// <summary>Stores all changes, or none if one of the records was changed in the meantime.</summary>
    /// <param name="changes">The changes.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>
    /// Whether the changes were stored. Each record then has the next <see cref="JobRecord.Version"/>. With false,
    /// nothing was stored, because a record has another version, exists already, or does not exist any more.
    /// </returns>
    ValueTask<bool> SaveAsync(JobChanges changes, CancellationToken cancellationToken = default);
}

/// <summary>Changes of jobs and runs that belong together.</summary>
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

    /// <summary>The mark to add or to replace.</summary>
    internal WorkMark? Mark { get; init; }

    internal WorkMark? RemovedMark { get; init; }

    /// <summary>The entries of an <see cref="IHandlerStore"/> to add or to remove, if its keys are ordered.</summary>
    internal IReadOnlyList<(string Entry, bool IsAdded)> Handlers { get; init; } = [];
}
