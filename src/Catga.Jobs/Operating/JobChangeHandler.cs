using Catga.Jobs.Execution;
using Catga.Jobs.Handlers;
using Catga.Jobs.Planning;
using Microsoft.Extensions.Options;

namespace Catga.Jobs.Operating;

/// <summary>Changes jobs, in a process that can use the store.</summary>
internal sealed class JobChangeHandler(
    IRunStore store,
    DeclaredJobs declared,
    RunningProcessRegistry processes,
    BackgroundHandlerRegistry handlers,
    IOptions<JobOptions> options,
    TimeProvider clock)
    : IRequestHandler<ChangeJob, Unit>
{
    /// <summary>Retries are limited, because a snapshot transaction never sees the conflicting record.</summary>
    internal const int MaxConflictAttempts = 20;

    internal static CatgaError KeepsChanging { get; } =
        CatgaError.Conflict("Another process changed the same job or run concurrently. Try again.");

    public async ValueTask<CatgaResult<Unit>> HandleAsync(ChangeJob request, CancellationToken cancellationToken)
    {
        // If a record was changed in the meantime, the changes are planned again.
        for (int attempt = 0; attempt < MaxConflictAttempts; attempt++)
        {
            JobRecord? job = await FindAsync(request, cancellationToken).ConfigureAwait(false);
            if (job is not null && job.Name == request.UnassignedName && options.Value.TenantOfOlderWork is null)
                return TenantRuns.OwnerIsUnknown;

            if (job is { IsCreatedAtRunTime: false }
                && !declared.Names.Contains(job.Name) && request.Action is JobAction.Save or JobAction.Remove
                && await processes.HaveJobAsync(job.Name, cancellationToken).ConfigureAwait(false))
            {
                return CatgaError.Conflict($"The code of another running process declares the job {job.Name}. Change "
                    + $"it there, or pause the job. {RunningProcessRegistry.HowLong}");
            }

            CatgaResult<JobChanges> planned = job is not null && request.Action == JobAction.Remove
                ? await RemoveAsync(job, cancellationToken).ConfigureAwait(false)
                : Change(job, request);
            if (!planned.TryGetValue(out JobChanges? changes, out CatgaError? error))
                return error;

            if (await store.SaveAsync(changes, cancellationToken).ConfigureAwait(false))
            {
                store.Announce(changes.Runs is [{ Queue: { } queue }] ? queue : "");
                return Unit.Value;
            }
        }

        return KeepsChanging;
    }

    /// <summary>Returns an error if the code of the application declares a job; otherwise null.</summary>
    internal CatgaError? RefuseDeclared(string name) => declared.Names.Contains(name)
        ? CatgaError.Conflict(
            $"The application declares the job {name} in code. Change it there, or pause the job.")
        : null;

    private async ValueTask<JobRecord?> FindAsync(ChangeJob request, CancellationToken cancellationToken)
    {
        string[] names = request.UnassignedName is { } former ? [request.Name, former] : [request.Name];
        IReadOnlyList<JobRecord> found = await store.FindJobsAsync(names, cancellationToken).ConfigureAwait(false);
        return found.FirstOrDefault(job => job.Name != request.UnassignedName)
            ?? found.FirstOrDefault(job => TenantJobs.IsUnassigned(job) && MayBelongToCaller(job));

        bool MayBelongToCaller(JobRecord job) => options.Value.TenantOfOlderWork is not { } assign
            || (assign(JobPlanner.Create(job, clock.GetUtcNow())) is { } owner && owner == request.TenantId);
    }

    private CatgaResult<JobChanges> Change(JobRecord? job, ChangeJob request)
    {
        DateTimeOffset now = clock.GetUtcNow();
        if (request is { Action: JobAction.Save, Description: { } description })
        {
            if (RefuseDeclared(request.Name) is { } refusal)
                return refusal;

            if (job is not null && job.Name == request.UnassignedName)
            {
                JobRecord adopted = JobRecordFactory.Merge(job with { Version = 0 }, description, now)!;
                return new JobChanges { Jobs = [adopted], RemovedJobs = [job] };
            }

            return JobRecordFactory.Merge(job, description, now) is { } merged
                ? RequireNextRun(merged, now)
                : new JobChanges();
        }

        if (job is null)
            return CatgaError.NotFound($"There is no job with the name {request.Name}.");

        if (request.Action == JobAction.RunNow)
        {
            JobRun run = handlers.EnqueueForJob(JobPlanner.Create(job, now) with { Id = Guid.CreateVersion7(now) });
            return new JobChanges { Jobs = [job with { LastRunId = run.Id }], Runs = [run] };
        }

        JobRecord planned = JobRecordFactory.Plan(job with { IsPaused = request.Action == JobAction.Pause }, now);
        return RequireNextRun(planned, now);
    }

    // Another machine has validated the schedule, and this one can lack its time zone. The job would never run again.
    private static CatgaResult<JobChanges> RequireNextRun(JobRecord job, DateTimeOffset now) =>
        job is { IsPaused: false, NextRun: null } && JobRecordFactory.FindMistake(job, now) is { } mistake
            ? CatgaError.Invalid($"The next run of the job {job.Name} cannot be calculated. {mistake}")
            : new JobChanges { Jobs = [job] };

    // A running handler needs its run for its commit, and can be the caller. The history removes that run later.
    private async ValueTask<CatgaResult<JobChanges>> RemoveAsync(JobRecord job, CancellationToken cancellationToken) =>
        RefuseDeclared(job.Name) is { } refusal
            ? refusal
            : new JobChanges
            {
                RemovedJobs = [job],
                RemovedRuns =
                [
                    .. (await store.ReadHistoryAsync(job.Name, int.MaxValue, cancellationToken: cancellationToken)
                        .ConfigureAwait(false)).Where(run => run.State != JobRunState.Running),
                ],
            };
}
