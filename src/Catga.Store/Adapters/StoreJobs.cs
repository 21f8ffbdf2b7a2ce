using System.Globalization;
using Catga.Jobs;
using Catga.Store.Transactions;

namespace Catga.Store.Adapters;

/// <summary>Stores jobs and their runs in the replicated store. Only the leader can write.</summary>
/// <remarks>
/// The records are entries under <see cref="StoreKeys.Reserved"/>, which applications do not see. So nodes of every
/// version can apply them. Beside each record are small entries that serve as its indexes.
/// </remarks>
internal sealed class StoreJobs(IReplicatedStore store, StoreOfHandler current) : IJobStore
{
    private const string Jobs = StoreKeys.Reserved + "job/";
    private const string NextJobs = StoreKeys.Reserved + "next-job/";
    private const string Runs = StoreKeys.Reserved + "run/";
    private const string RunStates = StoreKeys.Reserved + "run-state/";
    private const string History = StoreKeys.Reserved + "job-history/";

    // A transaction that returns this error is undone. It is compared by reference.
    private static readonly CatgaError Outdated = CatgaError.Conflict("A record of a job was changed in the meantime.");

    public bool IsInTransaction => current.Transaction is not null;

    public ValueTask<IReadOnlyList<JobRecord>> ReadJobsAsync(
        string? after, int max, CancellationToken cancellationToken = default) => ReadAsync(
            reader => reader.Scan<JobRecord>(Jobs, max, after is null ? null : Jobs + after)
                .Select(entry => entry.Value),
            cancellationToken);

    public ValueTask<IReadOnlyList<JobRecord>> FindJobsAsync(
        IReadOnlyCollection<string> names, CancellationToken cancellationToken = default) => ReadAsync(
            reader => names.Distinct(StringComparer.Ordinal).Select(name => reader.Get<JobRecord>(Jobs + name))
                .OfType<JobRecord>(),
            cancellationToken);

    public ValueTask<IReadOnlyList<JobRecord>> FindNextJobsAsync(
        int max, CancellationToken cancellationToken = default) => ReadAsync(
            reader => reader.Scan<string>(NextJobs, max).Select(entry => reader.Get<JobRecord>(Jobs + entry.Value)!),
            cancellationToken);

    public ValueTask<IReadOnlyList<JobRun>> FindRunsAsync(
        IReadOnlyCollection<Guid> ids, CancellationToken cancellationToken = default) => ReadAsync(
            reader => ids.Distinct().Select(id => reader.Get<JobRun>(KeyOf(id))).OfType<JobRun>(), cancellationToken);

    public ValueTask<IReadOnlyList<JobRun>> FindRunsAsync(
        JobRunState state, int max, CancellationToken cancellationToken = default) =>
        FindRunsAsync($"{RunStates}{state}/", max, after: null, cancellationToken);

    public ValueTask<IReadOnlyList<JobRun>> ReadHistoryAsync(
        string job, int max, DateTimeOffset? until = null, CancellationToken cancellationToken = default) =>
        FindRunsAsync(
            HistoryOf(job), max, after: until is { } last ? HistoryOf(job) + NumberOf(last) : null, cancellationToken);

    public async ValueTask<bool> SaveAsync(JobChanges changes, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(changes);
        if (current.Transaction is { } transaction)
            return TryApply(transaction, changes);

        CatgaResult<Unit> result = await store.TransactAsync<Unit>(
            (attempt, _) => new(TryApply(attempt, changes) ? Unit.Value : Outdated), cancellationToken)
            .ConfigureAwait(false);
        return result.Error switch
        {
            null => true,
            { } error when ReferenceEquals(error, Outdated) => false,
            { } error => throw new StoreException(error),
        };
    }

    private static bool TryApply(IStoreTransaction transaction, JobChanges changes)
    {
        foreach (JobRecord job in changes.Jobs.Concat(changes.RemovedJobs))
        {
            if ((transaction.Get<JobRecord>(Jobs + job.Name)?.Version ?? 0) != job.Version)
                return false;
        }

        foreach (JobRun run in changes.Runs.Concat(changes.RemovedRuns))
        {
            if ((transaction.Get<JobRun>(KeyOf(run.Id))?.Version ?? 0) != run.Version)
                return false;
        }

        foreach (JobRecord job in changes.Jobs.Concat(changes.RemovedJobs))
            Remove(transaction, job);
        foreach (JobRun run in changes.Runs.Concat(changes.RemovedRuns))
            Remove(transaction, run);
        foreach (JobRecord job in changes.Jobs)
            Put(transaction, job with { Version = job.Version + 1 });
        foreach (JobRun run in changes.Runs)
            Put(transaction, run with { Version = run.Version + 1 });
        return true;
    }

    private static void Put(IStoreTransaction transaction, JobRecord job)
    {
        transaction.Put(Jobs + job.Name, job);
        if (job.NextRun is { } next)
            transaction.Put(NextKeyOf(job.Name, next), job.Name);
    }

    private static void Put(IStoreTransaction transaction, JobRun run)
    {
        transaction.Put(KeyOf(run.Id), run);
        transaction.Put(StateKeyOf(run), run.Id.ToString());
        transaction.Put(HistoryKeyOf(run), run.Id.ToString());
    }

    private static void Remove(IStoreTransaction transaction, JobRecord job)
    {
        if (transaction.Get<JobRecord>(Jobs + job.Name) is not { } stored)
            return;
        transaction.Delete(Jobs + job.Name);
        if (stored.NextRun is { } next)
            transaction.Delete(NextKeyOf(job.Name, next));
    }

    private static void Remove(IStoreTransaction transaction, JobRun run)
    {
        if (transaction.Get<JobRun>(KeyOf(run.Id)) is not { } stored)
            return;
        transaction.Delete(KeyOf(run.Id));
        transaction.Delete(StateKeyOf(stored));
        transaction.Delete(HistoryKeyOf(stored));
    }

    private static string KeyOf(Guid id) => $"{Runs}{id}";

    private static string NextKeyOf(string name, DateTimeOffset next) =>
        string.Create(CultureInfo.InvariantCulture, $"{NextJobs}{next.UtcTicks:D19}/{name}");

    private static string StateKeyOf(JobRun run) =>
        string.Create(CultureInfo.InvariantCulture, $"{RunStates}{run.State}/{run.StartAt.UtcTicks:D19}/{run.Id}");

    private static string HistoryKeyOf(JobRun run) => $"{HistoryOf(run.Job)}{NumberOf(run.DueAt)}/{run.Id}";

    private static string HistoryOf(string job) => $"{History}{job}\0";

    // The newest run has the lowest number, so that it comes first.
    private static string NumberOf(DateTimeOffset due) =>
        (long.MaxValue - due.UtcTicks).ToString("D19", CultureInfo.InvariantCulture);

    private ValueTask<IReadOnlyList<JobRun>> FindRunsAsync(
        string prefix, int max, string? after, CancellationToken cancellationToken) => ReadAsync(
            reader => reader.Scan<string>(prefix, max, after).Select(entry => reader.Get<JobRun>(Runs + entry.Value)!),
            cancellationToken);

    private async ValueTask<IReadOnlyList<T>> ReadAsync<T>(
        Func<IStoreReader, IEnumerable<T>> query, CancellationToken cancellationToken)
    {
        CatgaResult<IStoreReader> read =
            await store.ReadAsync(ReadConsistency.Lease, cancellationToken).ConfigureAwait(false);
        return read.TryGetValue(out IStoreReader? reader, out CatgaError? error)
            ? [.. query(reader)]
            : throw new StoreException(error);
    }
}
