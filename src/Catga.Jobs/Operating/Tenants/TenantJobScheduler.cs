using Catga.Jobs.Planning;
using Catga.Tenancy;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Jobs.Operating;

/// <summary>The scheduler of an application with tenants. It restricts each call to the caller's tenant.</summary>
internal sealed class TenantJobScheduler(JobScheduler all, CurrentRun current) : IJobScheduler
{
    private const int MaxJobNameLength = 160;

    /// <summary>Creates the scheduler that the application gets, before any decorator of the application.</summary>
    internal static IJobScheduler Create(IServiceProvider services) =>
        services.GetRequiredService<JobScheduler>() is var all && all.HasTenants
            ? new TenantJobScheduler(all, services.GetRequiredService<CurrentRun>())
            : all;

    /// <summary>Finds a scheduler that sees the work of all tenants, whoever calls it.</summary>
    internal static IJobScheduler? FindUnrestricted(IServiceProvider services) =>
        services.GetService<JobScheduler>() is { HasTenants: true } all ? all : services.GetService<IJobScheduler>();

    public ValueTask<CatgaResult<Guid>> EnqueueAsync<TResponse>(
        IRequest<TResponse> command, Guid? id = null, CancellationToken cancellationToken = default) => AddAsync(
            id,
            (stored, chosen) => all.Enqueuer.AddAsync(command, null, stored, chosen, cancellationToken),
            cancellationToken);

    public ValueTask<CatgaResult<Guid>> SendAtAsync<TResponse>(
        IRequest<TResponse> command,
        DateTimeOffset time,
        Guid? id = null,
        CancellationToken cancellationToken = default) => AddAsync(
            id,
            (stored, chosen) => all.Enqueuer.AddAsync(command, time, stored, chosen, cancellationToken),
            cancellationToken);

    public async ValueTask<CatgaResult<IReadOnlyList<Guid>>> EnqueueManyAsync<TResponse>(
        IEnumerable<IRequest<TResponse>> commands,
        IEnumerable<Guid>? ids = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(commands);
        if (ids is null || FindLocator() is not { } runs)
            return await all.EnqueueManyAsync(commands, ids, cancellationToken).ConfigureAwait(false);

        IRequest<TResponse>[] listed = [.. commands];
        Guid[] own = [.. ids];
        CatgaError? error = await runs.AddAsync(
            own,
            (stored, chosen) => all.Enqueuer.AddManyAsync(listed, stored, chosen, cancellationToken),
            cancellationToken).ConfigureAwait(false);
        return error is null ? own : error;
    }

    public ValueTask<CatgaResult<Guid>> EnqueueBatchAsync<TResponse>(
        IEnumerable<object> items, IRequest<TResponse> then, Guid? id = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(items);
        object[] listed = [.. items.Take(Batches.BatchRuns.MaxItems + 1)];
        return AddAsync(
            id,
            (stored, chosen) => all.Enqueuer.AddBatchAsync(listed, then, stored, chosen, cancellationToken),
            cancellationToken);
    }

    public async ValueTask<CatgaResult<RunBatchStatus>> GetBatchAsync(
        Guid id, CancellationToken cancellationToken = default)
    {
        if (FindLocator() is not { } runs)
            return await all.GetBatchAsync(id, cancellationToken).ConfigureAwait(false);

        CatgaResult<RunBatchStatus> status =
            await runs.UseAsync(id, isBatch: true, all.GetBatchAsync, cancellationToken).ConfigureAwait(false);
        return status.IsSuccess ? status.Value with { Id = id } : status;
    }

    public ValueTask<CatgaResult<Unit>> StopBatchAsync(Guid id, CancellationToken cancellationToken = default) =>
        UseAsync(id, all.StopBatchAsync, cancellationToken);

    public ValueTask<CatgaResult<Unit>> CancelAsync(Guid id, CancellationToken cancellationToken = default) =>
        UseAsync(id, all.CancelAsync, cancellationToken);

    public ValueTask<CatgaResult<Unit>> RetryRunAsync(Guid id, CancellationToken cancellationToken = default) =>
        UseAsync(id, all.RetryRunAsync, cancellationToken);

    public ValueTask<CatgaResult<Unit>> DiscardRunAsync(Guid id, CancellationToken cancellationToken = default) =>
        UseAsync(id, all.DiscardRunAsync, cancellationToken);

    public ValueTask<CatgaResult<Unit>> StartRunAsync(Guid id, CancellationToken cancellationToken = default) =>
        UseAsync(id, all.StartRunAsync, cancellationToken);

    public ValueTask<CatgaResult<Unit>> StopRunAsync(Guid id, CancellationToken cancellationToken = default) =>
        UseAsync(id, all.StopRunAsync, cancellationToken);

    public ValueTask<CatgaResult<TResponse>> GetResultAsync<TResponse>(
        Guid id, CancellationToken cancellationToken = default) =>
        UseAsync(id, all.GetResultAsync<TResponse>, cancellationToken);

    public async ValueTask<CatgaResult<TResponse>> WaitForResultAsync<TResponse>(
        Guid id, CancellationToken cancellationToken = default)
    {
        if (FindLocator() is not { } runs)
            return await all.WaitForResultAsync<TResponse>(id, cancellationToken).ConfigureAwait(false);

        // The lookup is a part of the wait, so that it also survives a change of leader.
        Guid last = id;
        CatgaResult<TResponse> result = await all.WaitAsync<TResponse>(
            id,
            () => runs.UseAsync(
                id, isBatch: false, (stored, token) => all.ReadOutcomeAsync(last = stored, token), cancellationToken),
            cancellationToken).ConfigureAwait(false);
        return result.IsSuccess ? result : TenantRunLocator.Reword(result.Error, $"{last}", $"{id}");
    }

    public async ValueTask<CatgaResult<JobRun>> FindRunAsync(Guid id, CancellationToken cancellationToken = default)
    {
        CatgaResult<JobRun> run = await UseAsync(id, all.FindRunAsync, cancellationToken).ConfigureAwait(false);
        return run.IsSuccess && all.FindTenant() is not null ? TenantRuns.Show(run.Value) : run;
    }

    public ValueTask<CatgaResult<IReadOnlyList<JobRun>>> FindRunsAsync(
        RunSearch search, CancellationToken cancellationToken = default) =>
        ShowAsync(SearchAsync(search, all.FindRunsAsync, none: [], cancellationToken));

    public ValueTask<CatgaResult<IReadOnlyList<JobRun>>> ReadFailedRunsAsync(
        int max = 50, CancellationToken cancellationToken = default) => all.FindTenant() is null
        ? all.ReadFailedRunsAsync(max, cancellationToken)
        : FindRunsAsync(new() { State = JobRunState.Failed, Max = max, IsOldestFirst = true }, cancellationToken);

    public ValueTask<CatgaResult<int>> RetryRunsAsync(
        RunSearch search, CancellationToken cancellationToken = default) =>
        SearchAsync(search, all.RetryRunsAsync, none: 0, cancellationToken);

    public ValueTask<CatgaResult<int>> StopRunsAsync(RunSearch search, CancellationToken cancellationToken = default) =>
        SearchAsync(search, all.StopRunsAsync, none: 0, cancellationToken);

    public ValueTask<CatgaResult<int>> DiscardRunsAsync(
        RunSearch search, CancellationToken cancellationToken = default) =>
        SearchAsync(search, all.DiscardRunsAsync, none: 0, cancellationToken);

    public ValueTask<CatgaResult<Unit>> SetTimerAsync<TResponse>(
        string owner,
        string name,
        IRequest<TResponse> command,
        DateTimeOffset time,
        CancellationToken cancellationToken = default) =>
        UseTimerAsync(
            owner, name, ids => all.Timers.SetAsync(ids, command, time, cancellationToken), cancellationToken);

    public ValueTask<CatgaResult<Unit>> CancelTimerAsync(
        string owner, string name, CancellationToken cancellationToken = default) =>
        UseTimerAsync(owner, name, ids => all.Timers.CancelAsync(ids, cancellationToken), cancellationToken);

    public ValueTask<CatgaResult<bool>> TryCancelTimerAsync(
        string owner, string name, CancellationToken cancellationToken = default) =>
        UseTimerAsync(owner, name, ids => all.Timers.TryCancelAsync(ids, cancellationToken), cancellationToken);

    public ValueTask<CatgaResult<Unit>> SaveJobAsync<TResponse>(
        string name, IRequest<TResponse> command, JobSchedule schedule, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        Tenant? tenant = all.FindTenant();
        if (tenant is null && TenantJobs.ChosenName(name) != name)
            return new(CatgaError.Invalid($"The job \"{name}\" belongs to a tenant. Save it as that tenant."));
        if (tenant is not null && name.Length is 0 or > MaxJobNameLength)
            return new(CatgaError.Invalid($"The name of a tenant's job must have 1 to {MaxJobNameLength} characters."));
        if (!all.DescribeJob(name, command, schedule).TryGetValue(out JobRecord? job, out CatgaError? error))
            return new(error);

        return ChangeJobAsync(
            new(name, JobAction.Save, job with { Content = TenantJobs.WriteContent(job.Content, tenant) }),
            cancellationToken);
    }

    public ValueTask<CatgaResult<Unit>> RemoveJobAsync(string name, CancellationToken cancellationToken = default) =>
        ChangeJobAsync(new(name, JobAction.Remove), cancellationToken);

    public ValueTask<CatgaResult<Unit>> PauseAsync(string name, CancellationToken cancellationToken = default) =>
        ChangeJobAsync(new(name, JobAction.Pause), cancellationToken);

    public ValueTask<CatgaResult<Unit>> ResumeAsync(string name, CancellationToken cancellationToken = default) =>
        ChangeJobAsync(new(name, JobAction.Resume), cancellationToken);

    public ValueTask<CatgaResult<Unit>> RunNowAsync(string name, CancellationToken cancellationToken = default) =>
        ChangeJobAsync(new(name, JobAction.RunNow), cancellationToken);

    public ValueTask<CatgaResult<IReadOnlyList<JobRecord>>> ReadJobsAsync(
        string? after = null, int max = 100, CancellationToken cancellationToken = default) =>
        RunSearcher.ReadPageAsync(max, count => all.ReadJobsAsync(all.FindTenant(), after, count, cancellationToken));

    public ValueTask<CatgaResult<IReadOnlyList<JobRun>>> ReadRunsAsync(
        string job, int max = 50, CancellationToken cancellationToken = default) => ShowAsync(all.ReadRunsAsync(
            job is not "" && all.FindTenant() is { } tenant ? TenantJobs.PrefixOf(tenant) + job : job,
            max,
            cancellationToken));

    public ValueTask<CatgaResult<int>> RetireHandlerAsync(string name, CancellationToken cancellationToken = default) =>
        RefuseTenant() is { } refusal ? new(refusal) : all.RetireHandlerAsync(name, cancellationToken);

    public ValueTask<CatgaResult<Unit>> PauseQueueAsync(string queue, CancellationToken cancellationToken = default) =>
        RefuseTenant() is { } refusal ? new(refusal) : all.PauseQueueAsync(queue, cancellationToken);

    public ValueTask<CatgaResult<Unit>> ResumeQueueAsync(string queue, CancellationToken cancellationToken = default) =>
        RefuseTenant() is { } refusal ? new(refusal) : all.ResumeQueueAsync(queue, cancellationToken);

    public ValueTask<CatgaResult<IReadOnlyList<QueueStatus>>> ReadQueuesAsync(
        CancellationToken cancellationToken = default) =>
        RefuseTenant() is { } refusal ? new(refusal) : all.ReadQueuesAsync(cancellationToken);

    internal ValueTask<CatgaResult<IReadOnlyList<RunOutcome>>> ReadOutcomeAsync(
        Guid id, CancellationToken cancellationToken) => UseAsync(id, all.ReadOutcomeAsync, cancellationToken);

    private TenantRunLocator? FindLocator() => all.FindTenant() is { } tenant ? new(all, tenant, current) : null;

    private CatgaError? RefuseTenant() => all.FindTenant() is null ? null : CatgaError.Forbidden(
        "All tenants share the queues and handlers, so a tenant or an HTTP request cannot manage them. In an "
        + "operator's code, call CurrentTenant.EnterAll first.");

    private async ValueTask<CatgaResult<Guid>> AddAsync(
        Guid? id,
        Func<Guid?, Dictionary<Guid, Guid>?, ValueTask<CatgaResult<Guid>>> add,
        CancellationToken cancellationToken)
    {
        if (id is not { } own || FindLocator() is not { } runs)
            return await add(id, null).ConfigureAwait(false);

        CatgaError? error = await runs.AddAsync([own], (stored, chosen) => add(stored[0], chosen), cancellationToken)
            .ConfigureAwait(false);
        return error is null ? own : error;
    }

    private ValueTask<CatgaResult<T>> UseAsync<T>(
        Guid id, Func<Guid, CancellationToken, ValueTask<CatgaResult<T>>> call, CancellationToken cancellationToken) =>
        FindLocator()?.UseAsync(id, isBatch: false, call, cancellationToken) ?? call(id, cancellationToken);

    private ValueTask<CatgaResult<T>> UseTimerAsync<T>(
        string owner, string name, Func<Guid[], ValueTask<CatgaResult<T>>> call, CancellationToken cancellationToken) =>
        FindLocator()?.UseTimerAsync(owner, name, call, cancellationToken) ?? call(RunIds.OfTimer(owner, name));

    private ValueTask<CatgaResult<T>> SearchAsync<T>(
        RunSearch search,
        Func<RunSearch, CancellationToken, ValueTask<CatgaResult<T>>> call,
        T none,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(search);
        if (all.FindTenant() is not { } tenant)
            return call(search, cancellationToken);
        if (search.Tenant is not null && search.Tenant != tenant.Id)
            return new(CatgaResult.Success(none));

        // An ID also finds a run or a batch that was stored before tenants were declared.
        if (search.BatchId is { } batch)
        {
            return FindLocator()!.UseAsync(
                batch,
                isBatch: true,
                (stored, token) => call(search with { BatchId = stored, Tenant = null }, token),
                cancellationToken);
        }

        return search.Id is { } id
            ? UseAsync(id, (stored, token) => call(search with { Id = stored }, token), cancellationToken)
            : call(search with { Tenant = tenant.Id }, cancellationToken);
    }

    private async ValueTask<CatgaResult<IReadOnlyList<JobRun>>> ShowAsync(
        ValueTask<CatgaResult<IReadOnlyList<JobRun>>> reading)
    {
        CatgaResult<IReadOnlyList<JobRun>> runs = await reading.ConfigureAwait(false);
        return runs.IsSuccess && all.FindTenant() is not null ? runs.Value.Select(TenantRuns.Show).ToArray() : runs;
    }

    private async ValueTask<CatgaResult<Unit>> ChangeJobAsync(ChangeJob change, CancellationToken cancellationToken)
    {
        if (all.FindTenant() is not { } tenant)
            return await all.ChangeJobAsync(change, cancellationToken).ConfigureAwait(false);

        string stored = TenantJobs.PrefixOf(tenant) + change.Name;
        CatgaResult<Unit> result = await all.ChangeJobAsync(
            new(stored, change.Action, change.Description is { } job ? job with { Name = stored } : null)
            {
                UnassignedName = change.Name,
                TenantId = tenant.Id,
            },
            cancellationToken).ConfigureAwait(false);
        return result.IsSuccess ? result : TenantRunLocator.Reword(result.Error, stored, change.Name);
    }
}
