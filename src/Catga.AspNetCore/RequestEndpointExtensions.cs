using System.Diagnostics.CodeAnalysis;
using Catga.Dispatch;
using Microsoft.AspNetCore.Routing.Patterns;

namespace Catga.AspNetCore;

/// <summary>
/// Maps requests to endpoints. Each endpoint sends the request to its handler and returns the result as an HTTP
/// response.
/// </summary>
/// <remarks>
/// An ASP.NET Core attribute on a member, such as <c>[FromHeader]</c>, specifies its binding source. A member named
/// after a route parameter, including a group's parameter, binds from the route. All other members bind from the JSON
/// body, or from the query string if the HTTP method has no body. Attributes on the request and its handler, such as
/// <c>[Authorize]</c>, apply to the endpoint. A stream request responds with server-sent events.
/// </remarks>
[RequiresUnreferencedCode(Reason)]
[RequiresDynamicCode(Reason)]
public static class RequestEndpointExtensions
{
    private const string Reason = "ASP.NET Core binds the parameters of the endpoint at run time.";

    /// <summary>Maps GET requests for a pattern to a query.</summary>
    /// <typeparam name="TRequest">The type of the query.</typeparam>
    /// <param name="endpoints">The application, or a group of endpoints.</param>
    /// <param name="pattern">The route pattern, such as <c>/orders/{id}</c>.</param>
    /// <returns>A builder to customize the endpoint.</returns>
    public static IEndpointConventionBuilder MapGet<TRequest>(
        this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string pattern)
        where TRequest : notnull => endpoints.Map<TRequest>(pattern, HttpMethods.Get, prepare: null);

    /// <summary>Maps POST requests for a pattern to a command.</summary>
    /// <typeparam name="TRequest">The type of the command.</typeparam>
    /// <param name="endpoints">The application, or a group of endpoints.</param>
    /// <param name="pattern">The route pattern, such as <c>/orders</c>.</param>
    /// <param name="prepare">
    /// Modifies the request before it is sent, for example to set its ID from <see cref="IdempotencyKey"/>.
    /// </param>
    /// <returns>A builder to customize the endpoint.</returns>
    public static IEndpointConventionBuilder MapPost<TRequest>(
        this IEndpointRouteBuilder endpoints,
        [StringSyntax("Route")] string pattern,
        Func<TRequest, HttpContext, TRequest>? prepare = null)
        where TRequest : notnull => endpoints.Map(pattern, HttpMethods.Post, prepare);

    /// <summary>Maps PUT requests for a pattern to a command.</summary>
    /// <typeparam name="TRequest">The type of the command.</typeparam>
    /// <param name="endpoints">The application, or a group of endpoints.</param>
    /// <param name="pattern">The route pattern, such as <c>/orders/{id}</c>.</param>
    /// <param name="prepare">Modifies the request before it is sent.</param>
    /// <returns>A builder to customize the endpoint.</returns>
    public static IEndpointConventionBuilder MapPut<TRequest>(
        this IEndpointRouteBuilder endpoints,
        [StringSyntax("Route")] string pattern,
        Func<TRequest, HttpContext, TRequest>? prepare = null)
        where TRequest : notnull => endpoints.Map(pattern, HttpMethods.Put, prepare);

    /// <summary>Maps PATCH requests for a pattern to a command.</summary>
    /// <typeparam name="TRequest">The type of the command.</typeparam>
    /// <param name="endpoints">The application, or a group of endpoints.</param>
    /// <param name="pattern">The route pattern, such as <c>/orders/{id}</c>.</param>
    /// <param name="prepare">Modifies the request before it is sent.</param>
    /// <returns>A builder to customize the endpoint.</returns>
    public static IEndpointConventionBuilder MapPatch<TRequest>(
        this IEndpointRouteBuilder endpoints,
        [StringSyntax("Route")] string pattern,
        Func<TRequest, HttpContext, TRequest>? prepare = null)
        where TRequest : notnull => endpoints.Map(pattern, HttpMethods.Patch, prepare);

    /// <summary>Maps DELETE requests for a pattern to a command.</summary>
    /// <typeparam name="TRequest">The type of the command.</typeparam>
    /// <param name="endpoints">The application, or a group of endpoints.</param>
    /// <param name="pattern">The route pattern, such as <c>/orders/{id}</c>.</param>
    /// <returns>A builder to customize the endpoint.</returns>
    public static IEndpointConventionBuilder MapDelete<TRequest>(
        this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string pattern)
        where TRequest : notnull => endpoints.Map<TRequest>(pattern, HttpMethods.Delete, prepare: null);

    /// <summary>Maps a request. A custom responder replaces the default of sending it to its handler.</summary>
    internal static IEndpointConventionBuilder Map<TRequest>(
        this IEndpointRouteBuilder endpoints,
        string pattern,
        string method,
        Func<TRequest, HttpContext, TRequest>? prepare,
        Func<HandlerRoute, EndpointResponder<TRequest>>? customResponder = null)
        where TRequest : notnull
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        RouteCatalog? catalog = endpoints.ServiceProvider.GetService<RouteCatalog>();
        if (catalog?.Find(typeof(TRequest)) is not HandlerRoute route)
        {
            throw new InvalidOperationException(
                $"{method} {pattern} cannot be mapped, because {typeof(TRequest).Name} has no handler. Call "
                + "AddCatga() for the project that contains the handler.");
        }

        RequestEndpoint<TRequest> endpoint = new(endpoints, method, RoutePatternFactory.Parse(pattern), prepare)
        {
            Responder = customResponder?.Invoke(route)
                ?? EndpointResponder.For<TRequest>(route.HandlerService, endpoints.ServiceProvider),
            TakesKey = route.IsCommand && method != HttpMethods.Get
                && (customResponder is null || typeof(TRequest).IsAssignableTo(typeof(IIdentified))),
            IsForwarded = catalog.IsForwarded(route),
            Attributes = new(
                typeof(TRequest).Name, EndpointAttributes.Of(route, catalog),
                EndpointAttributes.HasOwnBehavior(route, catalog), endpoints.ServiceProvider),
        };
        IEndpointConventionBuilder mapped = endpoint.Map();
        return RepeatedValidation.WouldOccur(route, catalog, endpoints.ServiceProvider)
            ? mapped.DisableValidation()
            : mapped;
    }
}
