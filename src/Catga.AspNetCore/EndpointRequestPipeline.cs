using Catga.AspNetCore.Binding;

namespace Catga.AspNetCore;

/// <summary>Binds the request of an endpoint, runs the filters and the handler, and writes the response.</summary>
internal sealed class EndpointRequestPipeline(
    RequestBinder binder, Func<object, HttpContext, ValueTask<object?>> send, bool throwsOnBadRequest)
{
    internal required Type Request { get; init; }

    internal async Task InvokeAsync(HttpContext context)
    {
        HttpIdempotencyKeyOwner.EnterIfGiven(context);
        try
        {
            BoundRequest bound = await binder.BindAsync(context).ConfigureAwait(false);
            MissingMemberTracker.Remember(context, bound);
            await WriteAsync(context, await send(bound.Request, context).ConfigureAwait(false)).ConfigureAwait(false);
        }
        catch (BadHttpRequestException refused) when (!throwsOnBadRequest && !context.Response.HasStarted)
        {
            await BadRequestResult.Of(refused).ExecuteAsync(context).ConfigureAwait(false);
        }
    }

    // A filter can return anything, as in other endpoints.
    private static Task WriteAsync(HttpContext context, object? answer) => answer switch
    {
        null => Task.CompletedTask,
        IResult result => result.ExecuteAsync(context),
        string text => context.Response.WriteAsync(text, context.RequestAborted),
        _ => TypedResults.Json(answer).ExecuteAsync(context),
    };
}
