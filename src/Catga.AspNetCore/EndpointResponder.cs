using System.Net.ServerSentEvents;
using System.Reflection;
using Catga.AspNetCore.Description;
using Catga.AspNetCore.Protection;
using Catga.Cluster;
using Catga.Dispatch;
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
        RouteCatalog catalog = services.GetRequiredService<RouteCatalog>();
        var route = (HandlerRoute)catalog.Find(typeof(TRequest))!;
        bool isDeclaredCommand = typeof(TRequest).IsAssignableTo(typeof(ICommand<TResponse>))
            || catalog.HandlersOf(route).First().Find<TransactionalAttribute>() is not null;
        CommandScope? commands = services.GetService<CommandScope>();
        return new(SendAsync, EndpointDescription.DescribeResponse(mapper.BodyType));

        async ValueTask<IResult> SendAsync(TRequest request, HttpContext context)
        {
            bool reads = !route.IsCommand || (!isDeclaredCommand && HttpMethods.IsGet(context.Request.Method));
            if (reads && route.IsCommand)
                commands?.Context = commands.Context with { ReadingRequest = typeof(TRequest) };

            // A canceled command is rolled back, even if it has charged a card. So a disconnect does not cancel it.
            int initial = context.Response.StatusCode;
            IResult result = mapper.Convert(await SenderOf(context)
                .SendAsync<TRequest, TResponse>(request, reads ? context.RequestAborted : CancellationToken.None)
                .ConfigureAwait(false));
            return context.Response.StatusCode == initial ? result : WithStatus(result, context.Response.StatusCode);
        }
    }

    /// <summary>Keeps the status that a successful handler has set on its <see cref="HttpContext"/>.</summary>
    private static IResult WithStatus(IResult result, int status) => result switch
    {
        not IStatusCodeHttpResult { StatusCode: StatusCodes.Status200OK or StatusCodes.Status204NoContent } => result,
        IValueHttpResult { Value: var value } when status
            is not (StatusCodes.Status204NoContent or StatusCodes.Status304NotModified) =>
            TypedResults.Json(value, statusCode: status),
        _ => TypedResults.StatusCode(status),
    };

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
