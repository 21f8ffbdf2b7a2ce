using System.Text;
using Catga.AspNetCore;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.Jobs;
using Catga.Jobs.Execution;
using Catga.Jobs.Operating;
using Catga.Jobs.Planning;
using Catga.Messaging;
using Microsoft.AspNetCore.Mvc;

namespace Catga.Service.Web;

/// <summary>Enqueues a command, and reports the status of its run.</summary>
internal static class BackgroundEndpoints<TCommand, TResponse>
    where TCommand : IRequest<TResponse>
{
    /// <summary>Maps the status endpoint, and returns the responder for the POST endpoint.</summary>
    public static EndpointResponder<TCommand> Map(RouteGroupBuilder group, string pattern, HandlerRoute route)
    {
        IEndpointRouteBuilder endpoints = group;
        RunStatusFormatter<TResponse> format = new(typeof(TCommand), endpoints.ServiceProvider);
        EnqueueValidation<TCommand, TResponse> validation = new(route, endpoints.ServiceProvider);
        RouteHandlerBuilder status = endpoints
            .MapGet(
                $"{pattern.TrimEnd('/')}/{{runId:guid}}",
                (Guid runId, HttpContext http) => GetAsync(runId, format, http))
            .WithTags(typeof(TCommand).Name)
            .Produces(StatusCodes.Status200OK, format.BodyType)
            .ProducesProblem(StatusCodes.Status404NotFound);
        return new(
            (command, context) => PostAsync(command, validation, context),
            new ProducesResponseTypeAttribute(typeof(void), StatusCodes.Status202Accepted))
        {
            Result = new(group, pattern, status, ReadCommandAsync),
        };
    }

    private static async ValueTask<IResult> PostAsync(
        TCommand command, EnqueueValidation<TCommand, TResponse> validation, HttpContext context)
    {
        if (!IdempotencyKey.Read(context.Request).TryGetValue(out IdempotencyKey key, out CatgaError? error))
            return error.ToHttpResult();

        ClientRunIdScheme scheme = new(context, PathOf(context));
        IJobScheduler jobs = context.RequestServices.GetRequiredService<IJobScheduler>();
        if (await validation.FindRejectionAsync(command, context).ConfigureAwait(false) is { } rejection
            && !await HasRunAsync(jobs, scheme, key, context.RequestAborted).ConfigureAwait(false))
        {
            return rejection;
        }

        CatgaResult<Guid> enqueued = key.IsGiven && scheme.HasCallers
            ? await EnqueueForCallerAsync(jobs, command, scheme, key, context.RequestAborted).ConfigureAwait(false)
            : await EnqueueAsync(jobs, command, scheme.CreateId(key), context.RequestAborted).ConfigureAwait(false);
        if (enqueued.Error?.Code == CatgaErrorCodes.Conflict)
            return ClusterErrors.IdReused(typeof(TCommand).Name).ToHttpResult();

        return enqueued.ToHttpResult(id => TypedResults.Accepted(
            $"{(context.Request.PathBase + context.Request.Path).ToUriComponent().TrimEnd('/')}/{id}"));
    }

    // A rule can reject a repeated command because of the data that its first run has stored.
    private static async Task<bool> HasRunAsync(
        IJobScheduler jobs, ClientRunIdScheme scheme, IdempotencyKey key, CancellationToken cancellationToken)
    {
        Guid[] ids = !key.IsGiven ? []
            : scheme.HasCallers ? [scheme.CreateId(key), scheme.CreateAlternateId(key)]
            : [scheme.CreateId(key)];
        foreach (Guid id in ids)
        {
            CatgaResult<JobRun> found = await jobs.FindRunAsync(id, cancellationToken).ConfigureAwait(false);
            if (found is { IsSuccess: true, Value.State: not JobRunState.Cancelled } && scheme.IsCallerOf(found.Value))
                return true;
        }

        return false;
    }

    // A repeated request gets the same response as the first one, and the status endpoint reports the failure.
    private static async ValueTask<CatgaResult<Guid>> EnqueueAsync(
        IJobScheduler jobs, TCommand command, Guid id, CancellationToken cancellationToken) =>
        await jobs.EnqueueAsync(command, id, cancellationToken).ConfigureAwait(false) is var result
        && result.Error?.Code == RunErrorCodes.IdOfFailedRun
            ? id
            : result;

    /// <summary>Enqueues a command with the usual ID of its key, unless another caller's run has that ID.</summary>
    private static async ValueTask<CatgaResult<Guid>> EnqueueForCallerAsync(
        IJobScheduler jobs, TCommand command, ClientRunIdScheme scheme, IdempotencyKey key,
        CancellationToken cancellationToken)
    {
        Guid usual = scheme.CreateId(key);
        Guid alternate = scheme.CreateAlternateId(key);

        // The other caller's run may have expired since the first attempt, so the alternate ID is checked first.
        CatgaResult<bool> needsAlternate = await FindAsync(alternate, static _ => true).ConfigureAwait(false);
        if (needsAlternate is { IsSuccess: true, Value: false })
            needsAlternate = await IsTakenAsync().ConfigureAwait(false);
        if (needsAlternate is { IsSuccess: true, Value: false })
        {
            CatgaResult<Guid> result =
                await EnqueueAsync(jobs, command, usual, cancellationToken).ConfigureAwait(false);

            // Another caller may have taken the ID in between. In that case, nothing was enqueued.
            needsAlternate = await IsTakenAsync().ConfigureAwait(false);
            if (needsAlternate is { IsSuccess: true, Value: false })
                return result;
        }

        return needsAlternate.IsSuccess
            ? await EnqueueAsync(jobs, command, alternate, cancellationToken).ConfigureAwait(false)
            : needsAlternate.Error;

        Task<CatgaResult<bool>> IsTakenAsync() => FindAsync(usual, run => !scheme.IsCallerOf(run));

        async Task<CatgaResult<bool>> FindAsync(Guid id, Func<JobRun, bool> matches) =>
            (await jobs.FindRunsAsync(new() { Id = id }, cancellationToken).ConfigureAwait(false))
                .TryGetValue(out IReadOnlyList<JobRun>? runs, out CatgaError? error) ? runs.Any(matches) : error;
    }

    private static async Task<IResult> GetAsync(Guid id, RunStatusFormatter<TResponse> format, HttpContext context)
    {
        context.Response.Headers.CacheControl = "no-store";
        CatgaError unknown = CatgaError.NotFound($"There is no run with the ID {id}.");
        ClientRunIdScheme scheme = OwnerOfStatus(context);
        if (!scheme.Matches(id))
            return unknown.ToHttpResult();

        IJobScheduler jobs = context.RequestServices.GetRequiredService<IJobScheduler>();
        CatgaResult<JobRun> found = await jobs.FindRunAsync(id, context.RequestAborted).ConfigureAwait(false);
        if (!found.TryGetValue(out JobRun? run, out CatgaError? error))
            return (error.Code == CatgaErrorCodes.NotFound ? unknown : error).ToHttpResult();
        if (!scheme.IsCallerOf(run))
            return unknown.ToHttpResult();

        BackgroundStatus<TResponse> status = new(NameOf(run.State), run.Progress, Result: default, Error: null);
        if (run.EndedAt is null)
        {
            context.Response.Headers.RetryAfter = "1";
            return format.WithoutResult(
                status with { LastError = await FindLastErrorAsync(run, context).ConfigureAwait(false) });
        }

        CatgaResult<TResponse> result =
            await jobs.GetResultAsync<TResponse>(id, context.RequestAborted).ConfigureAwait(false);
        if (result.IsSuccess)
            return format.WithResult(status with { State = NameOf(JobRunState.Succeeded), Result = result.Value });

        // For a successful run, any other error means that the read failed.
        return run.State == JobRunState.Succeeded && result.Error.Code != RunErrorCodes.ResultNotKept
            ? result.Error.ToHttpResult()
            : format.WithoutResult(status with { Error = Show(result.Error, context) });
    }

    // The text in JobRun.Error is for operators. If the stored error cannot be read, the state is returned alone.
    private static async Task<CatgaError?> FindLastErrorAsync(JobRun run, HttpContext context)
    {
        if (run.Error is null)
            return null;

        IServiceProvider services = context.RequestServices;
        CatgaResult<IReadOnlyList<RunOutcome>> found = TenantJobScheduler.Create(services) is TenantJobScheduler own
            ? await own.ReadOutcomeAsync(run.Id, context.RequestAborted).ConfigureAwait(false)
            : await services.GetRequiredService<JobScheduler>().ReadOutcomeAsync(run.Id, context.RequestAborted)
                .ConfigureAwait(false);
        return found.IsSuccess && RunResultSerializer.ReadLastError(found.Value[0]) is { } error
            ? Show(error, context)
            : null;
    }

    // The authorization middleware calls this method, possibly before the tenant is known. GetAsync checks the caller.
    private static async Task<object> ReadCommandAsync(HttpContext context)
    {
        var id = Guid.Parse((string)context.Request.RouteValues["runId"]!);
        if (!OwnerOfStatus(context).Matches(id))
            throw new CatgaException(CatgaError.NotFound($"There is no run with the ID {id}."));

        IJobScheduler jobs = context.RequestServices.GetRequiredService<IJobScheduler>();
        CatgaResult<JobRun> run = await jobs.FindRunAsync(id, context.RequestAborted).ConfigureAwait(false);
        if (!run.IsSuccess && context.RequestServices.GetService<JobScheduler>() is { HasTenants: true } all)
            run = await all.FindRunAsync(id, context.RequestAborted).ConfigureAwait(false);

        return context.RequestServices.GetRequiredService<MessageSerializer>()
            .DeserializeWhole(Encoding.UTF8.GetBytes(run.GetValueOrThrow().Content), notes: null, typeof(TCommand));
    }

    private static string PathOf(HttpContext context) => (context.Request.Path.Value ?? "").TrimEnd('/');

    private static ClientRunIdScheme OwnerOfStatus(HttpContext context)
    {
        string path = PathOf(context);
        return new(context, path[..path.LastIndexOf('/')]);
    }

    private static string NameOf(JobRunState state) => state switch
    {
        JobRunState.Waiting => "waiting",
        JobRunState.Running => "running",
        JobRunState.Succeeded => "succeeded",
        JobRunState.Failed => "failed",
        _ => "canceled",
    };

    // These messages can contain the text of an exception, which is for operators, so replace them.
    private static CatgaError Show(CatgaError error, HttpContext context) => error.Code switch
    {
        CatgaErrorCodes.HandlerFailed => new(error.Code, "The command failed because of an internal error."),
        RunErrorCodes.ResultNotKept => new(error.Code, "The command succeeded, but its result was not stored."),
        _ when error.Details is null => error,
        _ => error with
        {
            Details = ErrorFieldNames.Convert(error.Details, typeof(TCommand), context)
                .ToDictionary(field => field.Key, field => (IReadOnlyList<string>)field.Value, StringComparer.Ordinal),
        },
    };
}
