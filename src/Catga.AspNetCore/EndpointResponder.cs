using System.Net.ServerSentEvents;
using System.Reflection;
using Catga.AspNetCore.Description;
using Catga.AspNetCore.Protection;
using Catga.Startup;
using JsonOptions = Microsoft.AspNetCore.Http.Json.JsonOptions;

namespace Catga.AspNetCore;

/// <summary>How an endpoint produces the response to its requests.</summary>
/// <param name="SendAsync">Sends a request, and converts the result.</param>
/// <param name="Description">Describes a success for the OpenAPI document.</param>
internal sealed record EndpointResponder<TRequest>(
    Func<TRequest, HttpContext, ValueTask<IResult>> SendAsync, object Description)
{
    /// <summary>The endpoint that returns the result later; null unless the request is enqueued.</summary>
    internal CommandResultEndpoint? Result { get; init; }
}

/// <summary>Creates the responders for requests and for stream requests.</summary>
internal static class EndpointResponder
{
    /// <summary>Creates the responder from the handler interface, which specifies the response type.</summary>
    internal static EndpointResponder<TRequest> For<TRequest>(Type handlerService, IServiceProvider services)
    {
        Type response = handlerService.GenericTypeArguments[1];
        string method = nameof(OfRequest);
        if (handlerService.GetGenericTypeDefinition() == typeof(IStreamRequestHandler<,>))
        {
            (method, response) = response.IsGenericType && response.GetGenericTypeDefinition() == typeof(SseItem<>)
                ? (nameof(OfEvents), response.GenericTypeArguments[0])
                : (nameof(OfItems), response);
        }

        return typeof(EndpointResponder).GetMethod(method, BindingFlags.Static | BindingFlags.NonPublic)!
            .MakeGenericMethod(typeof(TRequest), response)
            .CreateDelegate<Func<IServiceProvider, EndpointResponder<TRequest>>>()(services);
    }

    private static ISender SenderOf(HttpContext context) => context.RequestServices.GetRequiredService<ISender>();

    private static EndpointResponder<TRequest> OfRequest<TRequest, TResponse>(IServiceProvider services)
        where TRequest : IRequest<TResponse>
    {
        HttpResponseMapper<TResponse> mapper =
            new(typeof(TRequest)) { RuntimeWarnings = services.GetService<RuntimeWarnings>() };
        mapper.WarnOfDefaults(services.GetRequiredService<IOptions<JsonOptions>>().Value.SerializerOptions);
        RuntimeWarnings warnings = ActivatorUtilities.GetServiceOrCreateInstance<RuntimeWarnings>(services);
        return new(SendAsync, EndpointDescription.DescribeResponse(mapper.BodyType));

        async ValueTask<IResult> SendAsync(TRequest request, HttpContext context)
        {
            int initial = context.Response.StatusCode;
            IResult result = mapper.Convert(await SenderOf(context)
                .SendAsync<TRequest, TResponse>(request, context.RequestAborted).ConfigureAwait(false));
            int chosen = context.Response.StatusCode;
            if (chosen != initial && result is IStatusCodeHttpResult { StatusCode: var sent }
                && sent < StatusCodes.Status300MultipleChoices && sent != chosen)
            {
                warnings.Warn(
                    WarningCode.StatusCodeReplaced,
                    $"The handler or a behavior of {TypeNames.Of(typeof(TRequest))} sets a status code on its "
                    + "HttpContext, but the endpoint replaces it with that of a success. Return an error such as "
                    + "CatgaError.NotFound. For another status or a redirect, write your own endpoint.");
            }

            return result;
        }
    }

    private static EndpointResponder<TRequest> OfItems<TRequest, TItem>(IServiceProvider _)
        where TRequest : IStreamRequest<TItem> => new(
        static (request, context) =>
            new(TypedResults.ServerSentEvents(SenderOf(context).StreamAsync(request, context.RequestAborted))),
        EndpointDescription.DescribeEvents(typeof(SseItem<TItem>)));

    private static EndpointResponder<TRequest> OfEvents<TRequest, TItem>(IServiceProvider _)
        where TRequest : IStreamRequest<SseItem<TItem>> => new(
        static (request, context) =>
            new(TypedResults.ServerSentEvents(SenderOf(context).StreamAsync(request, context.RequestAborted))),
        EndpointDescription.DescribeEvents(typeof(SseItem<TItem>)));
}
