using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using Catga.Background;
using Catga.EntityFrameworkCore.Leases;
using Catga.EntityFrameworkCore.Outboxes;
using Catga.EntityFrameworkCore.Tables;
using Catga.EntityFrameworkCore.Transactions;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Jobs;

/// <summary>Stores jobs and their runs in the application's database.</summary>
internal sealed class DatabaseJobStore : IRunStore, ISharedJobStore
{
    private readonly ApplicationDatabase _database;
    private readonly CurrentTransaction _current;
    private readonly PrimaryDatabaseCheck _primary;
    private readonly WorkLease _lease;
    private readonly RunInsertion _insertion;
    private readonly RunClaimer _claims;
    private readonly CrossProcessWakeUpNotifier _notifications;
    private readonly CallerTransactionTracker _callers;

    /// <summary>Checks the model of the context, but does not connect.</summary>
    /// <exception cref="InvalidOperationException">The model does not contain the tables.</exception>
    public DatabaseJobStore(
        ApplicationDatabase database,
        CurrentTransaction current,
        PrimaryDatabaseCheck primary,
        CrossProcessWakeUpNotifier notifications,
        ProcessHeartbeat heartbeat,
        CallerTransactionTracker callers,
        IOptions<EntityFrameworkOptions> options,
        TimeProvider clock,
        ILogger<WorkLease> logger)
    {
        // A long job must survive a restart of the database. On SQLite, its own transaction blocks the renewal.
        _lease =
            new(database, heartbeat, options, clock, logger) { Resource = FenceName.Jobs, StopsIfRenewalFails = false };
        _lease.Register();
        _database = database;
        _current = current;
        _primary = primary;
        _notifications = notifications;
        _callers = callers;
        ReplyWindow = options.Value.ReplyWindow;
        using AsyncServiceScope scope = database.Open(out DbContext context);
        TableCreation.RequireTables(context);
        EnqueueAndClaimBatcher? batcher = new BatchingCapabilities(context).CanShareSession ? new(database) : null;
        _insertion = new(database, current, primary, batcher, _claims = new(database, current, batcher, clock));
        Queues = new DatabaseQueueStore(database, current, _claims)
        {
            Dialect = context.Dialect(),
            Bulk = new(database, current, primary, _claims),
            Heartbeats = context.Dialect().HasOneWriter
                ? null
                : new WorkerHeartbeatStore(heartbeat, options.Value.RelayLease, clock),
        };
    }

    public IHandlerDescriptorStore Handlers => new DatabaseHandlerRecordStore(_database);

    public IQueueStore Queues { get; }

    public TimeSpan ReplyWindow { get; }

    public bool IsInTransaction => _current.Transaction is not null;

    public async ValueTask<IExclusiveWorkPermit?> TakeLeaseAsync(CancellationToken cancellationToken) =>
        await _lease.TakeOrWaitAsync(_lease.RenewalInterval, cancellationToken).ConfigureAwait(false);

    [SuppressMessage("Globalization", "CA1309", Justification = "The database compares the names.")]
    public ValueTask<IReadOnlyList<JobRecord>> ReadJobsAsync(
        string? after, int max, CancellationToken cancellationToken = default) => FindAsync<JobRow, JobRecord>(
            (_, jobs) => jobs.Where(job => after == null || string.Compare(job.Name, after) > 0)
                .OrderBy(job => job.Name)
                .Take(max),
            job => job.ToJob(),
            cancellationToken);

    public ValueTask<IReadOnlyList<JobRecord>> FindJobsAsync(
        IReadOnlyCollection<string> names, CancellationToken cancellationToken = default) =>
        FindAllAsync<JobRow, JobRecord>(
            [.. names.Select(TextHashId.Of)], some => job => some.Contains(job.Id), job => job.ToJob(),
            cancellationToken);

    public ValueTask<IReadOnlyList<JobRecord>> FindNextJobsAsync(
        int max, CancellationToken cancellationToken = default) => FindAsync<JobRow, JobRecord>(
            (_, jobs) => jobs.Where(job => job.NextRun != null).OrderBy(job => job.NextRun).Take(max),
            job => job.ToJob(),
            cancellationToken);

    public async ValueTask<IReadOnlyList<JobRun>> FindRunsAsync(
        IReadOnlyCollection<Guid> ids, CancellationToken cancellationToken = default)
    {
        // A run only moves into a queue, so this order cannot miss it.
        IReadOnlyList<JobRun> unqueued = await FindAllAsync<JobRunRow, JobRun>(
            ids, some => run => some.Contains(run.Id), run => run.ToRun(), cancellationToken).ConfigureAwait(false);
        IReadOnlyList<JobRun> queued = await FindAllAsync<WorkRow, JobRun>(
            ids, some => run => some.Contains(run.Id), run => run.ToRun(), cancellationToken).ConfigureAwait(false);
        return unqueued.Count == 0 ? queued : [.. queued.UnionBy(unqueued, run => run.Id)];
    }

    public ValueTask<IReadOnlyList<JobRun>> FindRunsAsync(
        JobRunState state, int max, CancellationToken cancellationToken = default) => FindQueuedAsync(
            // Only waiting runs can be retried. For the others, the second condition lets the index give the order.
            (_, runs) => (state == JobRunState.Waiting ? runs : runs.Where(run => run.Retried == 0))
                .Where(run => run.State == (int)state).OrderBy(run => run.StartAt).Take(max),
            cancellationToken);

    public ValueTask<IReadOnlyList<JobRun>> ReadHistoryAsync(
        string job, int max, DateTimeOffset? until = null, CancellationToken cancellationToken = default)
    {
        DateTime? last = until?.UtcDateTime;
        return FindQueuedAsync(
            (context, runs) => runs.Where(run => last == null || run.DueAt <= last)
                .WhereExactly(context, nameof(WorkRow.Job), job).OrderByDescending(run => run.DueAt).Take(max),
            cancellationToken);
    }

    public async ValueTask<IReadOnlyList<JobRun>> SearchAsync(RunSearch search, CancellationToken cancellationToken)
    {
        int[] kinds = search is { IsRetried: null, State: JobRunState.Waiting } ? [0, 1]
            : [search.IsRetried == true ? 1 : 0];
        List<JobRun> found = [];
        foreach (int kind in kinds)
        {
            for (int max = search.Reach; ; max *= 2)
            {
                IReadOnlyList<JobRun> read = await FindQueuedAsync(
                    (_, runs) => RunQueries.Search(runs, search, kind).Take(max), cancellationToken)
                    .ConfigureAwait(false);
                JobRun[] own = [.. read.Where(run => search.Owner?.IsIn(run.Headers) != false)];
                if (own.Length >= search.Reach || read.Count < max)
                {
                    found.AddRange(own);
                    break;
                }
            }
        }

        return search.Page(found);
    }

    public async ValueTask<IReadOnlyList<RunCount>> CountAsync(
        DateTimeOffset now, CancellationToken cancellationToken) => await _database.RunAsync(
            (context, token) => RunQueries.CountAsync(context, now.UtcDateTime, token), cancellationToken)
            .ConfigureAwait(false);

    public ValueTask<IReadOnlyList<JobRun>> FindUnqueuedRunsAsync(
        bool includesRunning, int max, CancellationToken cancellationToken) => FindAsync<JobRunRow, JobRun>(
            (_, runs) => runs.Where(run => includesRunning || run.State != JobRunState.Running)
                .OrderBy(run => run.Id).Take(max),
            run => run.ToRun(),
            cancellationToken);

    public void Announce(string queue) => AfterTransaction(() => _notifications.WakeWorkers(queue));

    public void AfterTransaction(Action action)
    {
        if (_current.Transaction is { } transaction)
            transaction.OnEnded(_ => action());
        else
            action();
    }

    public async ValueTask<T> RunForCallerAsync<T>(
        IServiceProvider? scope, Func<ValueTask<T>> call, bool isFenced, CancellationToken cancellationToken)
    {
        if (isFenced)
            _database.IsFenced = true;
        return scope is null
            ? await call().ConfigureAwait(false)
            : await _callers.JoinAsync(scope, call, cancellationToken).ConfigureAwait(false);
    }

    public bool HasRefusedValue(Exception failure) => ((DatabaseQueueStore)Queues).Dialect.HasRefusedValue(failure);

    public async ValueTask<IReadOnlyList<JobRun>> FindOpenRunsAsync(
        string[] jobs, CancellationToken cancellationToken) =>
    [
        .. await FindAsync<JobRunRow, JobRun>(
            (_, runs) => runs.Where(run => run.EndedAt == null && jobs.Contains(run.Job)),
            run => run.ToRun(),
            cancellationToken).ConfigureAwait(false),
        .. await FindQueuedAsync(
            (_, runs) => runs.Where(run => run.EndedAt == null && jobs.Contains(run.Job!)), cancellationToken)
            .ConfigureAwait(false),
    ];

    public ValueTask<bool> TryAddAsync(JobRun run, CancellationToken cancellationToken) =>
        _insertion.TryAddAsync(run, cancellationToken);

    public ValueTask<JobRun?> TryAddAndClaimAsync(JobRun run, IFreeSlot slot, CancellationToken cancellationToken) =>
        _insertion.TryAddAndClaimAsync(run, slot, cancellationToken);

    public async ValueTask<bool> SaveAsync(JobChanges changes, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(changes);
        UnitOfWork? transaction = _current.Transaction;
        foreach (JobRun run in changes.Runs)
            transaction?.CheckForEmptyKeys($"the command {run.Message}", run.Content);
        await _primary.RequireAsync(transaction?.UsesOtherDatabase, "its jobs and runs", cancellationToken)
            .ConfigureAwait(false);

        try
        {
            bool isSaved = await JobChangeWriter.SaveAsync(_database, transaction, changes, cancellationToken)
                .ConfigureAwait(false);
            foreach (JobRun run in changes.Runs)
                _claims.RecordStored(run);
            return isSaved;
        }
        catch (DbUpdateException failure) when (failure.Entries.All(entry => entry.Entity is TableRow))
        {
            if (failure is DbUpdateConcurrencyException || (transaction?.Context.IsDuplicateKey(failure)
                ?? await ContainsNewRecordAsync(changes, cancellationToken).ConfigureAwait(false)))
            {
                return false;
            }

            throw;
        }
    }

    private async Task<bool> ContainsNewRecordAsync(JobChanges changes, CancellationToken cancellationToken)
    {
        // The handler's transaction may have a snapshot older than the record. Leave applies only to this method.
        _current.Leave();
        string[] jobs = [.. changes.Jobs.Where(job => job.Version == 0).Select(job => job.Name)];
        Guid[] runs = [.. changes.Runs.Where(run => run.Version == 0).Select(run => run.Id)];
        return (await FindRunsAsync(runs, cancellationToken).ConfigureAwait(false)).Count > 0
            || (await FindJobsAsync(jobs, cancellationToken).ConfigureAwait(false)).Count > 0
            || (changes.Coordination is { Version: 0, Name: var name }
                && (await Queues.ReadCoordinationRecordsAsync(cancellationToken).ConfigureAwait(false))
                    .Any(mark => mark.Name == name));
    }

    private ValueTask<IReadOnlyList<JobRun>> FindQueuedAsync(
        Func<DbContext, IQueryable<WorkRow>, IQueryable<WorkRow>> query, CancellationToken cancellationToken) =>
        FindAsync(query, run => run.ToRun(), cancellationToken);

    private async ValueTask<IReadOnlyList<T>> FindAllAsync<TRow, T>(
        IReadOnlyCollection<Guid> ids,
        Func<Guid[], Expression<Func<TRow, bool>>> filter,
        Func<TRow, T> read,
        CancellationToken cancellationToken)
        where TRow : TableRow
    {
        List<T> found = [];
        foreach (Guid[] some in ids.Distinct().Chunk(OutboxRow.MaxParameters))
        {
            found.AddRange(await FindAsync<TRow, T>((_, rows) => rows.Where(filter(some)), read, cancellationToken)
                .ConfigureAwait(false));
        }

        return found;
    }

    private async ValueTask<IReadOnlyList<T>> FindAsync<TRow, T>(
        Func<DbContext, IQueryable<TRow>, IQueryable<TRow>> query,
        Func<TRow, T> read,
        CancellationToken cancellationToken)
        where TRow : TableRow
    {
        Task<List<TRow>> ReadAsync(DbContext context, CancellationToken cancellationToken) =>
            query(context, TableStatements.QueryCommitted<TRow>(context)).ToListAsync(cancellationToken);

        // A transaction sees its own changes.
        List<TRow> rows = await (_current.Transaction is { UsesOtherDatabase: false } transaction
            ? ReadAsync(transaction.Context, cancellationToken)
            : _database.RunAsync(ReadAsync, cancellationToken)).ConfigureAwait(false);
        return [.. rows.Select(read)];
    }
}
