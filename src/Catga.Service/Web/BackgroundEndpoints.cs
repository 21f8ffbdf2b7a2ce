using System.Security.Cryptography;
using System.Text;
using Catga.AspNetCore;
using Catga.Cluster;
using Catga.Jobs;
using Microsoft.AspNetCore.Mvc;

namespace Catga.Service.Web;

/// <summary>Enqueues a command, and reports the status of its run.</summary>
/// <remarks>
/// The first half of a run ID is random, or follows from the idempotency key. The second half is a hash of the first
/// half, the path and the user. So the ID itself shows who owns the run, and under which route.
/// </remarks>
internal static class BackgroundEndpoints<TCommand, TResponse>
    where TCommand : IRequest<TResponse>
{
    private const int HalfId = 8;

    /// <summary>Maps the status endpoint, and returns the answer for the POST endpoint.</summary>
    public static EndpointAnswer<TCommand> Map(IEndpointRouteBuilder endpoints, string pattern)
    {
        endpoints
            .MapGet($"{pattern.TrimEnd('/')}/{{runId:guid}}", (Guid runId, HttpContext http) => GetAsync(runId, http))
            .WithTags(typeof(TCommand).Name)
            .Produces<BackgroundStatus<TResponse>>()
            .ProducesProblem(StatusCodes.Status404NotFound);
        return new(PostAsync, new ProducesResponseTypeAttribute(typeof(void), StatusCodes.Status202Accepted));
    }

    private static async ValueTask<IResult> PostAsync(TCommand command, HttpContext context)
    {
        if (!IdempotencyKey.Read(context.Request).TryGetValue(out IdempotencyKey key, out CatgaError? error))
            return error.ToHttpResult();

        byte[] seed = key.IsGiven ? SHA256.HashData(key.Id.ToByteArray()) : RandomNumberGenerator.GetBytes(HalfId);
        Guid id = CreateId(seed, PathOf(context), context);
        CatgaResult<Guid> enqueued = await context.RequestServices.GetRequiredService<IJobScheduler>()
            .EnqueueAsync(command, id, context.RequestAborted).ConfigureAwait(false);
        if (enqueued.Error?.Code == CatgaErrorCodes.Conflict)
            return ClusterErrors.IdReused(typeof(TCommand).Name).ToHttpResult();

        return enqueued.ToHttpResult(_ => TypedResults.Accepted(
            $"{(context.Request.PathBase + context.Request.Path).ToUriComponent().TrimEnd('/')}/{id}"));
    }

    private static async Task<IResult> GetAsync(Guid id, HttpContext context)
    {
        context.Response.Headers.CacheControl = "no-store";
        CatgaError unknown = CatgaError.NotFound($"There is no run with the ID {id}.");
        string path = PathOf(context);
        if (CreateId(id.ToByteArray(), path[..path.LastIndexOf('/')], context) != id)
            return unknown.ToHttpResult();

        IJobScheduler jobs = context.RequestServices.GetRequiredService<IJobScheduler>();
        CatgaResult<JobRun> found = await jobs.FindRunAsync(id, context.RequestAborted).ConfigureAwait(false);
        if (!found.TryGetValue(out JobRun? run, out CatgaError? error))
            return (error.Code == CatgaErrorCodes.NotFound ? unknown : error).ToHttpResult();

        BackgroundStatus<TResponse> status = new(NameOf(run.State), run.Progress, Result: default, Error: null);
        if (run.EndedAt is null)
        {
            context.Response.Headers.RetryAfter = "1";
            return TypedResults.Ok(status);
        }

        CatgaResult<TResponse> result =
            await jobs.GetResultAsync<TResponse>(id, context.RequestAborted).ConfigureAwait(false);
        if (result.IsSuccess)
            return TypedResults.Ok(status with { State = NameOf(JobRunState.Succeeded), Result = result.Value });

        // For a successful run, any other error means that the read failed.
        return run.State == JobRunState.Succeeded && result.Error.Code != RunErrorCodes.ResultNotKept
            ? result.Error.ToHttpResult()
            : TypedResults.Ok(status with { Error = Show(result.Error, context) });
    }

    private static string PathOf(HttpContext context) => (context.Request.Path.Value ?? "").TrimEnd('/');

    private static Guid CreateId(byte[] seed, string path, HttpContext context)
    {
        string owner = $"{path.Length} {path} {RequestKeyOwner.Describe(context.User)}";
        byte[] hash = SHA256.HashData([.. seed.AsSpan(0, HalfId), .. Encoding.UTF8.GetBytes(owner)]);
        return new([.. seed.AsSpan(0, HalfId), .. hash.AsSpan(0, HalfId)]);
    }

    private static string NameOf(JobRunState state) => state switch
    {
        JobRunState.Waiting => "waiting",
        JobRunState.Running => "running",
        JobRunState.Succeeded => "succeeded",
        JobRunState.Failed => "failed",
        _ => "canceled",
    };

    // These messages can contain the text of an exception, which is for operators.
    private static CatgaError Show(CatgaError error, HttpContext context) => error.Code switch
    {
        CatgaErrorCodes.HandlerFailed => new(error.Code, "The command failed because of an internal error."),
        RunErrorCodes.ResultNotKept => new(error.Code, "The command succeeded, but its result was not stored."),
        _ when error.Details is null => error,
        _ => error with
        {
            Details = HttpResultExtensions.NameDetails(error.Details, context)
                .ToDictionary(field => field.Key, field => (IReadOnlyList<string>)field.Value, StringComparer.Ordinal),
        },
    };
}
