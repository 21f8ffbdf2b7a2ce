using Catga.Cluster;
using Catga.Jobs.Batches;
using Catga.Jobs.Execution;
using Catga.Jobs.Handlers;
using Catga.Jobs.Planning;
using Catga.Messaging.Values;
using Catga.Tenancy;

namespace Catga.Jobs.Operating;

/// <summary>Turns the calls of the scheduler into requests, for all tenants.</summary>
/// <remarks>Each caller has its own instance, which knows the caller's scope: its hooks, and its contexts.</remarks>
internal sealed class JobScheduler(
    JobRequestSender sender,
    RunEnqueuer enqueuer,
    TimerScheduler timers,
    RunSearcher searcher,
    RunFactory newRuns,
    BackgroundHandlerRegistry registry,
    JobChangeHandler jobs,
    RunChangeHandler runs,
    BatchHandler batches,
    QueuePauseHandler pauses,
    RunReader reader,
    TenantRunHandler tenantRuns,
    RunResultWaiter results,
    PreStartupJobBuffer startupBuffer,
    HandlerDirectory handlers,
    RunningProcessRegistry processes,
    CommandCallerResolver caller,
    IServiceProvider services,
    TimeProvider clock,
    TenantDeclaration? tenants = null)
    : IJobScheduler
{
    internal bool HasTenants => tenants is not null;

    internal RunEnqueuer Enqueuer => enqueuer;

    internal TimerScheduler Timers => timers;

    public ValueTask<CatgaResult<Guid>> EnqueueAsync<TResponse>(
        IRequest<TResponse> command, Guid? id = null, CancellationToken cancellationToken = default) =>
        enqueuer.AddAsync(command, time: null, id, chosenIds: null, cancellationToken);

    public ValueTask<CatgaResult<IReadOnlyList<Guid>>> EnqueueManyAsync<TResponse>(
        IEnumerable<IRequest<TResponse>> commands,
        IEnumerable<Guid>? ids = null,
        CancellationToken cancellationToken = default) =>
        enqueuer.AddManyAsync(commands, ids, chosenIds: null, cancellationToken);

    public ValueTask<CatgaResult<Guid>> EnqueueBatchAsync<TResponse>(
        IEnumerable<object> items, IRequest<TResponse> then, Guid? id = null,
        CancellationToken cancellationToken = default) =>
        enqueuer.AddBatchAsync(items, then, id, chosenIds: null, cancellationToken);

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
        sender.SendAsync<StopBatch, Unit>(batches, new(id), cancellationToken);

    public ValueTask<CatgaResult<Guid>> SendAtAsync<TResponse>(
        IRequest<TResponse> command,
        DateTimeOffset time,
        Guid? id = null,
        CancellationToken cancellationToken = default) =>
        enqueuer.AddAsync(command, time, id, chosenIds: null, cancellationToken);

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
            async () => await sender.IsInTransactionAsync(cancellationToken).ConfigureAwait(false)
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
        timers.SetAsync(RunIds.OfTimer(owner, name), command, time, cancellationToken);

    public ValueTask<CatgaResult<Unit>> CancelTimerAsync(
        string owner, string name, CancellationToken cancellationToken = default) =>
        timers.CancelAsync(RunIds.OfTimer(owner, name), cancellationToken);

    public ValueTask<CatgaResult<bool>> TryCancelTimerAsync(
        string owner, string name, CancellationToken cancellationToken = default) =>
        timers.TryCancelAsync(RunIds.OfTimer(owner, name), cancellationToken);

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
        change.Action != JobAction.Save ? sender.SendAsync(jobs, change, cancellationToken)
        : jobs.RefuseDeclared(change.Name) is { } refusal ? new(refusal)
        : startupBuffer.TryKeep(change) ? new(Unit.Value)
        : sender.SendAsync(jobs, change, cancellationToken);

    public ValueTask<CatgaResult<Unit>> RemoveJobAsync(string name, CancellationToken cancellationToken = default) =>
        sender.SendAsync(jobs, new ChangeJob(name, JobAction.Remove), cancellationToken);

    public ValueTask<CatgaResult<Unit>> PauseAsync(string name, CancellationToken cancellationToken = default) =>
        sender.SendAsync(jobs, new ChangeJob(name, JobAction.Pause), cancellationToken);

    public ValueTask<CatgaResult<Unit>> ResumeAsync(string name, CancellationToken cancellationToken = default) =>
        sender.SendAsync(jobs, new ChangeJob(name, JobAction.Resume), cancellationToken);

    public ValueTask<CatgaResult<Unit>> RunNowAsync(string name, CancellationToken cancellationToken = default) =>
        sender.SendAsync(jobs, new ChangeJob(name, JobAction.RunNow), cancellationToken);

    public ValueTask<CatgaResult<Unit>> CancelAsync(Guid id, CancellationToken cancellationToken = default) =>
        sender.SendAsync<ChangeRun, Unit>(runs, new(id, RunAction.Cancel), cancellationToken);

    public ValueTask<CatgaResult<Unit>> RetryRunAsync(Guid id, CancellationToken cancellationToken = default) =>
        sender.SendAsync<ChangeRun, Unit>(runs, new(id, RunAction.Retry), cancellationToken);

    public ValueTask<CatgaResult<Unit>> DiscardRunAsync(Guid id, CancellationToken cancellationToken = default) =>
        sender.SendAsync<ChangeRun, Unit>(runs, new(id, RunAction.Discard), cancellationToken);

    public ValueTask<CatgaResult<Unit>> StartRunAsync(Guid id, CancellationToken cancellationToken = default) =>
        sender.SendAsync<ChangeRun, Unit>(runs, new(id, RunAction.RetryNow), cancellationToken);

    public ValueTask<CatgaResult<Unit>> StopRunAsync(Guid id, CancellationToken cancellationToken = default) =>
        sender.SendAsync<ChangeRun, Unit>(runs, new(id, RunAction.Stop), cancellationToken);

    public ValueTask<CatgaResult<int>> RetryRunsAsync(
        RunSearch search, CancellationToken cancellationToken = default) =>
        searcher.ChangeAsync(search, RunAction.RetryNow, cancellationToken);

    public ValueTask<CatgaResult<int>> StopRunsAsync(RunSearch search, CancellationToken cancellationToken = default) =>
        searcher.ChangeAsync(search, RunAction.Stop, cancellationToken);

    public ValueTask<CatgaResult<int>> DiscardRunsAsync(
        RunSearch search, CancellationToken cancellationToken = default) =>
        searcher.ChangeAsync(search, RunAction.Discard, cancellationToken);

    public ValueTask<CatgaResult<IReadOnlyList<JobRecord>>> ReadJobsAsync(
        string? after = null, int max = 100, CancellationToken cancellationToken = default) =>
        RunSearcher.ReadPageAsync(max, count => ReadJobsAsync(owner: null, after, count, cancellationToken));

    /// <summary>Reads the jobs of a tenant, with their chosen names, or else all jobs.</summary>
    internal async ValueTask<CatgaResult<IReadOnlyList<JobRecord>>> ReadJobsAsync(
        Tenant? owner, string? after, int max, CancellationToken cancellationToken)
    {
        CatgaResult<IReadOnlyList<JobRecord>> found = await sender.SendAsync<ReadJobs, IReadOnlyList<JobRecord>>(
            reader, new(owner is null ? after : TenantJobs.PrefixOf(owner) + after, max), cancellationToken)
            .ConfigureAwait(false);
        return !found.IsSuccess ? found : (
            from job in found.Value
            let content = TenantJobs.ReadContent(job.Content)
            where owner is null || content.Tenant?.Id == owner.Id
            let name = owner is null ? job.Name : TenantJobs.ChosenName(job.Name)
            let command = ValueNotes.Remove(content.Command)
            select job with { Name = name, Content = command, Tenant = content.Tenant?.Id }).ToArray();
    }

    public ValueTask<CatgaResult<IReadOnlyList<JobRun>>> ReadRunsAsync(
        string job, int max = 50, CancellationToken cancellationToken = default) => job is ""
        ? new(CatgaError.Invalid("The name of the job is empty. To list other runs, call FindRunsAsync."))
        : RunSearcher.ReadPageAsync(
            max, count => searcher.ReadAsync(reader, new ReadRuns(job, count), cancellationToken));

    public ValueTask<CatgaResult<IReadOnlyList<JobRun>>> ReadFailedRunsAsync(
        int max = 50, CancellationToken cancellationToken = default) => RunSearcher.ReadPageAsync(
            max, count => searcher.ReadAsync(reader, new ReadRuns(Job: null, count), cancellationToken));

    public ValueTask<CatgaResult<IReadOnlyList<JobRun>>> FindRunsAsync(
        RunSearch search, CancellationToken cancellationToken = default) =>
        searcher.FindAsync(search, cancellationToken);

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
        sender.SendAsync<ReadQueues, IReadOnlyList<QueueStatus>>(reader, new(), cancellationToken);

    public ValueTask<CatgaResult<Unit>> PauseQueueAsync(string queue, CancellationToken cancellationToken = default) =>
        sender.SendAsync<PauseQueue, Unit>(pauses, new(queue, IsPaused: true, caller.Name), cancellationToken);

    public ValueTask<CatgaResult<Unit>> ResumeQueueAsync(string queue, CancellationToken cancellationToken = default) =>
        sender.SendAsync<PauseQueue, Unit>(pauses, new(queue, IsPaused: false, caller.Name), cancellationToken);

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

    /// <summary>Returns the caller's tenant; null if it has none.</summary>
    internal Tenant? FindTenant() => tenants?.Find(newRuns.HeadersOf(services));

    internal ValueTask<CatgaResult<IReadOnlyList<RunPlace>>> LocateAsync(
        LocateRuns request, CancellationToken cancellationToken) =>
        sender.SendAsync<LocateRuns, IReadOnlyList<RunPlace>>(tenantRuns, request, cancellationToken);

    internal ValueTask<CatgaResult<IReadOnlyList<RunOutcome>>> ReadOutcomeAsync(
        Guid id, CancellationToken cancellationToken) =>
        sender.SendAsync<ReadOutcomes, IReadOnlyList<RunOutcome>>(
            reader, new([id], WithResults: true), cancellationToken);
}
