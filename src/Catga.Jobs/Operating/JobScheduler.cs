using System.Transactions;
using Catga.Cluster;
using Catga.Jobs.Batches;
using Catga.Jobs.Execution;
using Catga.Jobs.Handlers;
using Catga.Jobs.Planning;
using Catga.Jobs.Queues;
using Catga.Tenancy;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Operating;

/// <summary>Executes scheduler calls in the caller's transaction, in the shared database, or on the leader.</summary>
/// <remarks>Each caller has its own instance, which knows the caller's scope: its hooks, and its contexts.</remarks>
internal sealed class JobScheduler(
    IRunStore store,
    StoreAccessRouter access,
    RunFactory newRuns,
    BackgroundHandlerRegistry registry,
    JobChangeHandler jobs,
    RunChangeHandler runs,
    BulkEnqueueHandler bulk,
    BatchFactory newBatches,
    BatchHandler batches,
    QueuePauseHandler pauses,
    TimerHandler timers,
    RunReader reader,
    TenantRunHandler tenantRuns,
    RunResultWaiter results,
    CurrentRun current,
    PreStartupJobBuffer startupBuffer,
    HandlerDirectory handlers,
    RunningProcessRegistry processes,
    CommandCallerResolver caller,
    IServiceProvider services,
    TimeProvider clock,
    ILogger<JobScheduler> logger,
    CommandScope commands,
    TenantDeclaration? tenants = null)
    : IJobScheduler
{
    private const int MaxRecords = 1_000;
    private const int MaxSkipped = 10_000;

    private bool _hasEnqueued;

    internal bool HasTenants => tenants is not null;

    private bool IsDirect => store.IsInTransaction || store is ISharedJobStore;

    public ValueTask<CatgaResult<Guid>> EnqueueAsync<TResponse>(
        IRequest<TResponse> command, Guid? id = null, CancellationToken cancellationToken = default) =>
        AddAsync(command, time: null, id, chosenIds: null, cancellationToken);

    public ValueTask<CatgaResult<IReadOnlyList<Guid>>> EnqueueManyAsync<TResponse>(
        IEnumerable<IRequest<TResponse>> commands,
        IEnumerable<Guid>? ids = null,
        CancellationToken cancellationToken = default) =>
        AddManyAsync(commands, ids, chosenIds: null, cancellationToken);

    internal async ValueTask<CatgaResult<IReadOnlyList<Guid>>> AddManyAsync<TResponse>(
        IEnumerable<IRequest<TResponse>> commands,
        IEnumerable<Guid>? ids,
        IReadOnlyDictionary<Guid, Guid>? chosenIds,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(commands);
        (IRequest<TResponse>[] all, Guid[]? chosen) = ([.. commands], ids?.ToArray());
        if (chosen is not null && chosen.Length != all.Length)
            throw new ArgumentException($"There are {chosen.Length} IDs for {all.Length} commands.", nameof(ids));

        (CatgaResult<JobRun[]> result, object? refused) = newRuns.CreateMany(all, chosen, services);
        if (!result.TryGetValue(out JobRun[]? created, out CatgaError? refusal))
            return Report(refused!, refusal);

        created = Array.ConvertAll(created, run => TenantRuns.WithChosenId(run, chosenIds));
        CatgaError? error = created.Length == 0
            ? null
            : await AddOnceAsync(bulk, new EnqueueRuns(created), cancellationToken).ConfigureAwait(false);
        return error is null ? Array.ConvertAll(created, run => run.Id) : Report(all[0], error);
    }

    public ValueTask<CatgaResult<Guid>> EnqueueBatchAsync<TResponse>(
        IEnumerable<object> items, IRequest<TResponse> then, Guid? id = null,
        CancellationToken cancellationToken = default) =>
        AddBatchAsync(items, then, id, chosenIds: null, cancellationToken);

    internal async ValueTask<CatgaResult<Guid>> AddBatchAsync(
        IEnumerable<object> items, object then, Guid? id, IReadOnlyDictionary<Guid, Guid>? chosenIds,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(items);
        ArgumentNullException.ThrowIfNull(then);
        if (!newBatches.Create(items, then, id, services).TryGetValue(out EnqueueBatch? request, out CatgaError? error))
            return Report(then, error);

        request = request with { Batch = TenantRuns.WithChosenId(request.Batch, chosenIds) };
        error = await AddOnceAsync(batches, request, cancellationToken).ConfigureAwait(false);
        return error is null ? request.Batch.Id : Report(then, error);
    }

    public async ValueTask<CatgaResult<RunBatchStatus>> GetBatchAsync(
        Guid id, CancellationToken cancellationToken = default)
    {
        CatgaResult<IReadOnlyList<JobRun>> found =
            await batches.FindCommittedAsync(id, cancellationToken).ConfigureAwait(false) is [_, ..] committed
                ? CatgaResult.Success(committed)
                : await FindRunsAsync(new() { Id = id }, cancellationToken).ConfigureAwait(false);
        return !found.IsSuccess ? found.Error : found.Value.FirstOrDefault(BatchRuns.IsBatch) switch
        {
            null => BatchRuns.NotFound(id),
            { State: JobRunState.Cancelled } run when StoredBatch.Read(run).Final is not null => new CatgaError(
                RunErrorCodes.Stopped,
                "An earlier release of Catga has stopped the run of this batch, so its final command does not run."),
            var run => BatchRuns.ReadStatus(run),
        };
    }

    public ValueTask<CatgaResult<Unit>> StopBatchAsync(Guid id, CancellationToken cancellationToken = default) =>
        SendAsync<StopBatch, Unit>(batches, new(id), cancellationToken);

    public ValueTask<CatgaResult<Guid>> SendAtAsync<TResponse>(
        IRequest<TResponse> command,
        DateTimeOffset time,
        Guid? id = null,
        CancellationToken cancellationToken = default) =>
        AddAsync(command, time, id, chosenIds: null, cancellationToken);

    public async ValueTask<CatgaResult<TResponse>> GetResultAsync<TResponse>(
        Guid id, CancellationToken cancellationToken = default) =>
        results.Read<TResponse>(await ReadOutcomeAsync(id, cancellationToken).ConfigureAwait(false));

    public ValueTask<CatgaResult<TResponse>> WaitForResultAsync<TResponse>(
        Guid id, CancellationToken cancellationToken = default) =>
        WaitAsync<TResponse>(id, () => ReadOutcomeAsync(id, cancellationToken), cancellationToken);

    internal ValueTask<CatgaResult<TResponse>> WaitAsync<TResponse>(
        Guid id, Func<ValueTask<CatgaResult<IReadOnlyList<RunOutcome>>>> read, CancellationToken cancellationToken) =>
        results.WaitAsync<TResponse>(
            id,
            async () => await IsInTransactionAsync(cancellationToken).ConfigureAwait(false)
                ? throw new InvalidOperationException(
                    "WaitForResultAsync cannot be called in a transaction, because a run starts only after the commit "
                    + "that enqueues it. Wait after the commit, or add [NotTransactional] to the handler.")
                : await read().ConfigureAwait(false),
            cancellationToken);

    public ValueTask<CatgaResult<Unit>> SetTimerAsync<TResponse>(
        string owner,
        string name,
        IRequest<TResponse> command,
        DateTimeOffset time,
        CancellationToken cancellationToken = default) =>
        SetTimerAsync(RunIds.OfTimer(owner, name), command, time, cancellationToken);

    internal async ValueTask<CatgaResult<Unit>> SetTimerAsync(
        Guid[] ids, object command, DateTimeOffset time, CancellationToken cancellationToken)
    {
        ChangeTimer change = DescribeTimer(ids);
        CatgaResult<JobRun> run = newRuns.CreateTimer(command, time, change.Ids[0], services);
        ActiveRun? firing = change.CallerId is { } callerId && change.Ids.Contains(callerId) ? current.Active : null;
        firing?.Timer = change.Ids[0];

        // Later runs have taken the timer over. A retry of this one must not move it, or revive it once it is canceled.
        if (run.IsSuccess && current.Run is { } own && DetachedTimerRuns.IsCopy(own, change.Ids))
        {
            timers.WarnOfDetachedRetry(own);
            return Unit.Value;
        }

        if (firing is not null)
            timers.CheckOverlap(firing);

        CatgaResult<Unit> result = run.IsSuccess
            ? await SendAsync<ChangeTimer, Unit>(timers, change with { Run = run.Value }, cancellationToken)
                .ConfigureAwait(false)
            : run.Error;
        return result.IsSuccess ? result : Report(command, result.Error);
    }

    public ValueTask<CatgaResult<Unit>> CancelTimerAsync(
        string owner, string name, CancellationToken cancellationToken = default) =>
        CancelTimerAsync(RunIds.OfTimer(owner, name), cancellationToken);

    internal ValueTask<CatgaResult<Unit>> CancelTimerAsync(Guid[] ids, CancellationToken cancellationToken) =>
        SendAsync<ChangeTimer, Unit>(timers, DescribeTimer(ids), cancellationToken);

    public ValueTask<CatgaResult<bool>> TryCancelTimerAsync(
        string owner, string name, CancellationToken cancellationToken = default) =>
        TryCancelTimerAsync(RunIds.OfTimer(owner, name), cancellationToken);

    internal ValueTask<CatgaResult<bool>> TryCancelTimerAsync(Guid[] ids, CancellationToken cancellationToken) =>
        SendAsync<TryCancelTimer, bool>(timers, new(ids), cancellationToken);

    public ValueTask<CatgaResult<Unit>> SaveJobAsync<TResponse>(
        string name, IRequest<TResponse> command, JobSchedule schedule,
        CancellationToken cancellationToken = default) =>
        DescribeJob(name, command, schedule).TryGetValue(out JobRecord? job, out CatgaError? error)
            ? ChangeJobAsync(new(name, JobAction.Save, job), cancellationToken)
            : new(error);

    internal CatgaResult<JobRecord> DescribeJob(string name, object command, JobSchedule schedule)
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(schedule);
        (BackgroundHandlerDescriptor handler, string content) = newRuns.Write(command);
        JobRecord job =
            registry.CreateJob(name, handler.Target.Name, content, schedule) with { IsCreatedAtRunTime = true };
        return JobRecordFactory.FindMistake(job, clock.GetUtcNow()) is { } mistake
            ? CatgaError.Invalid($"The job \"{name}\" is invalid. {mistake}")
            : job;
    }

    internal ValueTask<CatgaResult<Unit>> ChangeJobAsync(ChangeJob change, CancellationToken cancellationToken) =>
        change.Action != JobAction.Save ? SendAsync(jobs, change, cancellationToken)
        : jobs.RefuseDeclared(change.Name) is { } refusal ? new(refusal)
        : startupBuffer.TryKeep(change) ? new(Unit.Value)
        : SendAsync(jobs, change, cancellationToken);

    public ValueTask<CatgaResult<Unit>> RemoveJobAsync(string name, CancellationToken cancellationToken = default) =>
        SendAsync(jobs, new ChangeJob(name, JobAction.Remove), cancellationToken);

    public ValueTask<CatgaResult<Unit>> PauseAsync(string name, CancellationToken cancellationToken = default) =>
        SendAsync(jobs, new ChangeJob(name, JobAction.Pause), cancellationToken);

    public ValueTask<CatgaResult<Unit>> ResumeAsync(string name, CancellationToken cancellationToken = default) =>
        SendAsync(jobs, new ChangeJob(name, JobAction.Resume), cancellationToken);

    public ValueTask<CatgaResult<Unit>> RunNowAsync(string name, CancellationToken cancellationToken = default) =>
        SendAsync(jobs, new ChangeJob(name, JobAction.RunNow), cancellationToken);

    public ValueTask<CatgaResult<Unit>> CancelAsync(Guid id, CancellationToken cancellationToken = default) =>
        SendAsync<ChangeRun, Unit>(runs, new(id, RunAction.Cancel), cancellationToken);

    public ValueTask<CatgaResult<Unit>> RetryRunAsync(Guid id, CancellationToken cancellationToken = default) =>
        SendAsync<ChangeRun, Unit>(runs, new(id, RunAction.Retry), cancellationToken);

    public ValueTask<CatgaResult<Unit>> DiscardRunAsync(Guid id, CancellationToken cancellationToken = default) =>
        SendAsync<ChangeRun, Unit>(runs, new(id, RunAction.Discard), cancellationToken);

    public ValueTask<CatgaResult<Unit>> StartRunAsync(Guid id, CancellationToken cancellationToken = default) =>
        SendAsync<ChangeRun, Unit>(runs, new(id, RunAction.RetryNow), cancellationToken);

    public ValueTask<CatgaResult<Unit>> StopRunAsync(Guid id, CancellationToken cancellationToken = default) =>
        SendAsync<ChangeRun, Unit>(runs, new(id, RunAction.Stop), cancellationToken);

    public ValueTask<CatgaResult<int>> RetryRunsAsync(
        RunSearch search, CancellationToken cancellationToken = default) =>
        ChangeRunsAsync(Limit(search), RunAction.RetryNow, cancellationToken);

    public ValueTask<CatgaResult<int>> StopRunsAsync(RunSearch search, CancellationToken cancellationToken = default) =>
        ChangeRunsAsync(Limit(search), RunAction.Stop, cancellationToken);

    public ValueTask<CatgaResult<int>> DiscardRunsAsync(
        RunSearch search, CancellationToken cancellationToken = default) =>
        ChangeRunsAsync(Limit(search), RunAction.Discard, cancellationToken);

    public async ValueTask<CatgaResult<IReadOnlyList<JobRecord>>> ReadJobsAsync(
        string? after = null, int max = 100, CancellationToken cancellationToken = default)
    {
        CatgaResult<IReadOnlyList<JobRecord>> found = await SendAsync<ReadJobs, IReadOnlyList<JobRecord>>(
            reader, new(after, int.Clamp(max, 1, MaxRecords)), cancellationToken).ConfigureAwait(false);
        return !found.IsSuccess ? found : (
            from job in found.Value
            let content = TenantJobs.ReadContent(job.Content)
            select job with { Content = content.Command, Tenant = content.Tenant?.Id }).ToArray();
    }

    public ValueTask<CatgaResult<IReadOnlyList<JobRun>>> ReadRunsAsync(
        string job, int max = 50, CancellationToken cancellationToken = default) => job is ""
        ? new(CatgaError.Invalid("The name of the job is empty. To list other runs, call FindRunsAsync."))
        : ReadAsync(reader, new ReadRuns(job, int.Clamp(max, 1, MaxRecords)), cancellationToken);

    public ValueTask<CatgaResult<IReadOnlyList<JobRun>>> ReadFailedRunsAsync(
        int max = 50, CancellationToken cancellationToken = default) =>
        ReadAsync(reader, new ReadRuns(Job: null, int.Clamp(max, 1, MaxRecords)), cancellationToken);

    public ValueTask<CatgaResult<IReadOnlyList<JobRun>>> FindRunsAsync(
        RunSearch search, CancellationToken cancellationToken = default) =>
        Limit(search) is var limited && FindTenant(limited) is { } tenant
            ? ReadAsync(tenantRuns, new SearchTenantRuns(tenant, limited, limited.IsOldestFirst), cancellationToken)
            : ReadAsync(reader, new SearchRuns(limited), cancellationToken);

    public async ValueTask<CatgaResult<JobRun>> FindRunAsync(Guid id, CancellationToken cancellationToken = default)
    {
        CatgaResult<IReadOnlyList<JobRun>> found =
            await FindRunsAsync(new() { Id = id }, cancellationToken).ConfigureAwait(false);
        return !found.IsSuccess ? found.Error
            : found.Value is [var run, ..] ? run
            : CatgaError.NotFound($"There is no run with the ID {id}. The history keeps only the newest runs. A run "
                + "with an ID that you choose is kept for Catga:Jobs:IdWindow.");
    }

    public ValueTask<CatgaResult<IReadOnlyList<QueueStatus>>> ReadQueuesAsync(
        CancellationToken cancellationToken = default) =>
        SendAsync<ReadQueues, IReadOnlyList<QueueStatus>>(reader, new(), cancellationToken);

    public ValueTask<CatgaResult<Unit>> PauseQueueAsync(string queue, CancellationToken cancellationToken = default) =>
        SendAsync<PauseQueue, Unit>(pauses, new(queue, IsPaused: true, caller.Name), cancellationToken);

    public ValueTask<CatgaResult<Unit>> ResumeQueueAsync(string queue, CancellationToken cancellationToken = default) =>
        SendAsync<PauseQueue, Unit>(pauses, new(queue, IsPaused: false, caller.Name), cancellationToken);

    public async ValueTask<CatgaResult<int>> RetireHandlerAsync(
        string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (registry.Find(name) is not null)
            return CatgaError.Conflict($"This process has the handler {name}. Deploy a version without it first.");
        if (await processes.FindApplicationAsync(name, cancellationToken).ConfigureAwait(false) is { } application)
        {
            return CatgaError.Conflict($"A running process of {application} has the handler {name}. Deploy a version "
                + $"without it first. {RunningProcessRegistry.HowLong}");
        }

        bool wasRecorded = await handlers.RemoveAsync(name, cancellationToken).ConfigureAwait(false);
        CatgaResult<int> stopped = await StopRunsAsync(
            new() { Name = name, State = JobRunState.Waiting }, cancellationToken).ConfigureAwait(false);
        return !wasRecorded && stopped is { IsSuccess: true, Value: 0 }
            ? CatgaError.NotFound($"There is no recorded handler with the name {name}.")
            : stopped;
    }

    private static RunSearch Limit(RunSearch search)
    {
        ArgumentNullException.ThrowIfNull(search);
        return search with
        {
            Skip = int.Clamp(search.Skip, 0, MaxSkipped),
            Max = int.Clamp(search.Max, 1, MaxRecords),
            Text = string.IsNullOrEmpty(search.Text) ? null : search.Text.Replace('\0', '\uFFFD'),
        };
    }

    /// <summary>Returns the caller's tenant; null if it has none.</summary>
    internal Tenant? FindTenant() => tenants?.Find(newRuns.HeadersOf(services));

    internal ValueTask<CatgaResult<IReadOnlyList<RunPlace>>> LocateAsync(
        LocateRuns request, CancellationToken cancellationToken) =>
        SendAsync<LocateRuns, IReadOnlyList<RunPlace>>(tenantRuns, request, cancellationToken);

    private Tenant? FindTenant(RunSearch search) => search.Tenant is not { } id ? null : new(
        tenants?.Header ?? throw new InvalidOperationException(
            "The search has a tenant, but the application does not declare tenants. Call AddTenantFromClaim, "
            + "AddTenantFromHeader or AddTenantFromService."),
        id);

    private ValueTask<CatgaResult<int>> ChangeRunsAsync(
        RunSearch search, RunAction action, CancellationToken cancellationToken) => FindTenant(search) is { } tenant
        ? SendAsync<ChangeTenantRuns, int>(tenantRuns, new(tenant, search, action), cancellationToken)
        : SendAsync<ChangeRuns, int>(runs, new(search, action), cancellationToken);

    private async ValueTask<CatgaResult<IReadOnlyList<JobRun>>> ReadAsync<TRequest>(
        IRequestHandler<TRequest, IReadOnlyList<JobRun>> handler, TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<IReadOnlyList<JobRun>>
    {
        CatgaResult<IReadOnlyList<JobRun>> found =
            await SendAsync(handler, request, cancellationToken).ConfigureAwait(false);
        return found.IsSuccess && tenants is not null
            ? found.Value.Select(run => run with { Tenant = tenants.Find(run.Headers)?.Id }).ToArray()
            : found;
    }

    private ChangeTimer DescribeTimer(Guid[] ids) => current.Run switch
    {
        null => new(ids, Run: null, CallerId: null, CallerVersion: null),
        var own when DetachedTimerRuns.IsCopy(own, ids) => new(ids, Run: null, CallerId: ids[0], CallerVersion: null),
        var own => new(ids, Run: null, own.Id, own.Version) { CallerWorkId = RunIds.OfWork(own) },
    };

    internal ValueTask<CatgaResult<IReadOnlyList<RunOutcome>>> ReadOutcomeAsync(
        Guid id, CancellationToken cancellationToken) =>
        SendAsync<ReadOutcomes, IReadOnlyList<RunOutcome>>(reader, new([id], WithResults: true), cancellationToken);

    // An enqueued command also joins a transaction that the application has begun.
    private ValueTask<bool> IsInTransactionAsync(CancellationToken cancellationToken) => store.RunForCallerAsync(
        newRuns.ScopeOf(services),
        () => new ValueTask<bool>(store.IsInTransaction || Transaction.Current is not null),
        isFenced: false,
        cancellationToken);

    /// <summary>Adds one run. <paramref name="chosenIds"/> has the IDs that a tenant sees, by stored ID.</summary>
    internal async ValueTask<CatgaResult<Guid>> AddAsync(
        object command, DateTimeOffset? time, Guid? id, IReadOnlyDictionary<Guid, Guid>? chosenIds,
        CancellationToken cancellationToken)
    {
        if (!newRuns.Create(command, time, id, services).TryGetValue(out JobRun? run, out CatgaError? refusal))
            return Report(command, refusal);

        EnqueueRun request = new(TenantRuns.WithChosenId(run, chosenIds));
        CatgaError? error = await AddOnceAsync(runs, request, cancellationToken).ConfigureAwait(false);
        return error is null ? run.Id : Report(command, error);
    }

    // The next leader deduplicates by ID, so a retry is safe. The caller may not know the ID, and could not retry.
    private async ValueTask<CatgaError?> AddOnceAsync<TRequest>(
        IRequestHandler<TRequest, Unit> handler, TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<Unit>
    {
        CatgaError? error = (await SendAsync(handler, request, cancellationToken).ConfigureAwait(false)).Error;
        return error?.Code == ClusterErrorCodes.OutcomeUnknown
            && (await SendAsync(handler, request, cancellationToken).ConfigureAwait(false)).IsSuccess
                ? null
                : error;
    }

    // The error is logged, because a caller that ignores the result would lose its work silently.
    private CatgaError Report(object command, CatgaError error)
    {
        JobLog.NotAdded(logger, command.GetType().Name, error);
        return error;
    }

    private ValueTask<CatgaResult<TResponse>> SendAsync<TRequest, TResponse>(
        IRequestHandler<TRequest, TResponse> handler, TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse> =>
        commands is { ActiveLeaderWork: null, Context.Fence: null }
        || request is ReadJobs or ReadRuns or ReadQueues or ReadOutcomes or SearchRuns or SearchTenantRuns or LocateRuns
            ? SendAsync(handler, request, isFenced: false, cancellationToken)
            : SendFencedAsync(handler, request, cancellationToken);

    private async ValueTask<CatgaResult<TResponse>> SendFencedAsync<TRequest, TResponse>(
        IRequestHandler<TRequest, TResponse> handler, TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
    {
        if (commands.ActiveLeaderWork is { } work && await work.CheckAsync().ConfigureAwait(false) is { } refusal)
            return refusal;

        try
        {
            return await SendAsync(handler, request, isFenced: true, cancellationToken).ConfigureAwait(false);
        }
        catch (CatgaException failure) when (failure.Error.Code == CatgaErrorCodes.Fenced)
        {
            return failure.Error;
        }
    }

    private ValueTask<CatgaResult<TResponse>> SendAsync<TRequest, TResponse>(
        IRequestHandler<TRequest, TResponse> handler,
        TRequest request,
        bool isFenced,
        CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse> =>
        IsDirect
            ? store.RunForCallerAsync(
                newRuns.ScopeOf(services),
                () =>
                {
                    // Checked only once: change detection takes time per entity, and a loop may enqueue for each.
                    JobRun? added = (request as EnqueueRun)?.Run ?? (request as EnqueueRuns)?.Runs[0]
                        ?? (request as EnqueueBatch)?.Batch;
                    if (added is not null && !Interlocked.Exchange(ref _hasEnqueued, value: true))
                        newRuns.CheckUnsaved(added, services);
                    return handler.HandleAsync(request, cancellationToken);
                },
                isFenced,
                cancellationToken)
            : access.Sender.SendAsync(request, cancellationToken);
}
