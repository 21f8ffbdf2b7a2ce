using System.Diagnostics.CodeAnalysis;
using Catga.AspNetCore;
using Catga.Dispatch;
using Catga.Jobs;
using Catga.Service.Web;

namespace Catga.Service;

/// <summary>Maps commands that run in the background to HTTP endpoints.</summary>
public static class BackgroundEndpointExtensions
{
    /// <summary>
    /// Maps the asynchronous request-reply pattern. A POST to the pattern enqueues the command, and returns 202 with a
    /// <c>Location</c> header. A GET to that location returns a <see cref="BackgroundStatus{TResponse}"/> to the user
    /// who started the command, and 404 to everyone else.
    /// </summary>
    /// <remarks>
    /// Both endpoints have the same authorization. If the application registers an <see cref="Inbox.IInboxCaller"/>, it
    /// must return the same name for both requests. An invalid command is rejected with 400.
    /// </remarks>
    /// <typeparam name="TCommand">A command whose handler has <c>KeepsResult</c>.</typeparam>
    /// <param name="endpoints">The application or a route group.</param>
    /// <param name="pattern">The route pattern of the POST endpoint.</param>
    /// <param name="prepare">Completes the command after binding, as in <c>MapPost</c>.</param>
    /// <returns>A group that contains both endpoints.</returns>
    /// <exception cref="InvalidOperationException">
    /// The command has no handler that keeps its result, or requires a member that cannot be stored, such as a file.
    /// </exception>
    public static RouteGroupBuilder MapBackground<TCommand>(
        this IEndpointRouteBuilder endpoints,
        [StringSyntax("Route")] string pattern,
        Func<TCommand, HttpContext, TCommand>? prepare = null)
        where TCommand : notnull
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(pattern);
        RouteGroupBuilder group = endpoints.MapGroup("");
        group.Map(pattern, HttpMethods.Post, prepare, route =>
        {
            RouteCatalog catalog = endpoints.ServiceProvider.GetRequiredService<RouteCatalog>();
            if (!catalog.HandlersOf(route).Any(handler => handler.Find<BackgroundAttribute>() is { KeepsResult: true }))
            {
                throw new InvalidOperationException(
                    $"POST {pattern} cannot be mapped, because the result of {typeof(TCommand).Name} is not stored. "
                    + "Add [Background(KeepsResult = true)] to its handler.");
            }

            return typeof(BackgroundEndpoints<,>).MakeGenericType(route.HandlerService.GenericTypeArguments)
                .GetMethod(nameof(BackgroundEndpoints<,>.Map))!
                .CreateDelegate<Func<RouteGroupBuilder, string, HandlerRoute, EndpointResponder<TCommand>>>()
                .Invoke(group, pattern, route);
        });
        return group;
    }
}
