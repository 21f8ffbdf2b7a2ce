using System.Reflection;
using Catga.AspNetCore.Binding;
using Catga.Dispatch;
using Catga.Startup;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc.Controllers;

namespace Catga.AspNetCore;

/// <summary>Isolates users from each other in the application's own endpoints and controllers.</summary>
internal sealed class UserIsolationStartupFilter(IOptions<CatgaHttpOptions> options, RouteCatalog? catalog = null)
    : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        application.Use(following => context => context.Request.Headers.ContainsKey(options.Value.IdempotencyHeader)
            ? EnterAsync(context, following)
            : following(context));
        next(application);
        if (catalog?.Routes.Any(route => UserClaimSource.ListClaimMembers(route.MessageType).Any()) == true)
            RefuseOpenClaims(application.ApplicationServices.GetService<EndpointDataSource>()?.Endpoints ?? []);
        if (catalog is not null && options.Value.Attributes != EndpointAttributeMode.Ignore)
            WarnAboutUnchecked(catalog, application.ApplicationServices);
    };

    private static void WarnAboutUnchecked(RouteCatalog catalog, IServiceProvider services)
    {
        string names = StartupReport.List(
            from route in catalog.Routes.OfType<HandlerRoute>()
            where route.MessageType.IsDefined(typeof(AuthorizeAttribute))
                || route.Handler.Type.IsDefined(typeof(AuthorizeAttribute))
            where !catalog.BehaviorsOf(route).Any(part => part.Type.Name.Contains("Auth", StringComparison.Ordinal))
            where services.GetService<EndpointDataSource>()?.Endpoints
                .Any(each => each.Metadata.GetMetadata<EndpointRequestPipeline>()?.Request == route.MessageType) != true
            select TypeNames.Of(route.MessageType));
        if (names.Length > 0)
        {
            services.GetService<RuntimeWarnings>()?.Warn(
                WarningCode.AuthorizeNotEnforced,
                $"[Authorize] is not enforced for these requests, because it protects only a mapped endpoint: {names}. "
                + "Map them with MapPost<T>() or a similar method, or protect the endpoints that send them.");
        }
    }

    private static async Task EnterAsync(HttpContext context, RequestDelegate following)
    {
        HttpIdempotencyKeyOwner.Enter(context);
        await following(context).ConfigureAwait(false);
    }

    // ASP.NET Core does not know the attribute, and would take the value from the client.
    private static void RefuseOpenClaims(IEnumerable<Endpoint> endpoints)
    {
        foreach (Endpoint endpoint
            in endpoints.Where(each => each.Metadata.GetMetadata<EndpointRequestPipeline>() is null))
        {
            MethodInfo? method = endpoint.Metadata.GetMetadata<ControllerActionDescriptor>()?.MethodInfo
                ?? endpoint.Metadata.GetMetadata<MethodInfo>();
            if (UserClaimSource.FindInside(method?.GetParameters().Select(each => each.ParameterType) ?? [])
                is { } open)
            {
                throw new InvalidOperationException(
                    $"Clients of '{endpoint.DisplayName}' could set {open}, which has [FromUserClaim]. Map the request "
                    + "with MapPost<T>() or a similar method, or bind a type without this member and create the "
                    + "request from it.");
            }
        }
    }
}
