using System.Security.Cryptography;
using System.Text;
using Catga.AspNetCore;
using Catga.Dispatch;
using Catga.Jobs;
using Microsoft.AspNetCore.Mvc;

namespace Catga.Service.Web;

/// <summary>Enqueues a command, and reports the status of its run.</summary>
/// <remarks>
/// The first half of a run ID is random, or follows from the idempotency key. The second half is a hash of the first
/// half, the command name and the user. So the ID itself shows who owns the run.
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
        return new(
            PostAsync,
            new ProducesResponseTypeAttribute(typeof(BackgroundStatus<TResponse>), StatusCodes.Status202Accepted));
    }

    private static async ValueTask<IResult> PostAsync(TCommand command, HttpContext context)
    {
        if (!IdempotencyKey.Read(context.Request).TryGetValue(out IdempotencyKey key, out CatgaError? error))
            return error.ToHttpResult();

        byte[] seed = key.IsGiven ? SHA256.HashData(key.Id.ToByteArray()) : RandomNumberGenerator.GetBytes(HalfId);
        Guid id = CreateId(seed, context);
        CatgaResult<Guid> enqueued = await context.RequestServices.GetRequiredService<IJobScheduler>()
            .EnqueueAsync(command, id, context.RequestAborted).ConfigureAwait(false);
        return enqueued.ToHttpResult(_ => TypedResults.Accepted(
            $"{(context.Request.PathBase + context.Request.Path).ToUriComponent().TrimEnd('/')}/{id}",
            new BackgroundStatus<TResponse>("waiting", Progress: null, Result: default, Error: null)));
    }

    private static async Task<IResult> GetAsync(Guid id, HttpContext context)
    {
        context.Response.Headers.CacheControl = "no-store";
        CatgaError unknown = CatgaError.NotFound($"There is no run with the ID {id}.");
        if (CreateId(id.ToByteArray(), context) != id)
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

        // A successful run has only one error of its own, so any other one is that of the read.
        return run.State == JobRunState.Succeeded && result.Error.Code != RunErrorCodes.ResultNotKept
            ? result.Error.ToHttpResult()
            : TypedResults.Ok(status with { Error = Hide(result.Error) });
    }

    private static Guid CreateId(byte[] seed, HttpContext context)
    {
        string owner = $"{MessageNames.RecordedOf(typeof(TCommand))} {RequestKeyOwner.Describe(context.User)}";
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
    private static CatgaError Hide(CatgaError error) => error.Code switch
    {
        CatgaErrorCodes.HandlerFailed => new(error.Code, "The command failed because of an internal error."),
        RunErrorCodes.ResultNotKept => new(error.Code, "The command succeeded, but its result was not stored."),
        _ => error,
    };
}
