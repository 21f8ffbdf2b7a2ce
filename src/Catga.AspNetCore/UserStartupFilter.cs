using System.Reflection;
using Catga.AspNetCore.Binding;
using Catga.Dispatch;
using Microsoft.AspNetCore.Mvc.Controllers;

namespace Catga.AspNetCore;

/// <summary>Keeps the users apart in the application's own endpoints and controllers.</summary>
internal sealed class UserStartupFilter(IOptions<CatgaHttpOptions> options, RouteCatalog? catalog = null)
    : IStartupFilter
{
    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        application.Use(following => context => context.Request.Headers.ContainsKey(options.Value.IdempotencyHeader)
            ? EnterAsync(context, following)
            : following(context));
        next(application);
        if (catalog?.Routes.Any(route => UserSource.MarkedIn(route.MessageType).Any()) == true)
            RefuseOpenClaims(application.ApplicationServices.GetService<EndpointDataSource>()?.Endpoints ?? []);
    };

    private static async Task EnterAsync(HttpContext context, RequestDelegate following)
    {
        RequestKeyOwner.Enter(context);
        await following(context).ConfigureAwait(false);
    }

    // ASP.NET Core does not know the attribute, and would take the value from the client.
    private static void RefuseOpenClaims(IEnumerable<Endpoint> endpoints)
    {
        foreach (Endpoint endpoint in endpoints.Where(each => each.Metadata.GetMetadata<RequestPipeline>() is null))
        {
            MethodInfo? method = endpoint.Metadata.GetMetadata<ControllerActionDescriptor>()?.MethodInfo
                ?? endpoint.Metadata.GetMetadata<MethodInfo>();
            if (UserSource.FindInside(method?.GetParameters().Select(each => each.ParameterType) ?? []) is { } open)
            {
                throw new InvalidOperationException(
                    $"Clients of '{endpoint.DisplayName}' could set {open}, which has [FromUserClaim]. Map the request "
                    + "with MapPost<T>() or one of its siblings, or take a type without this member and create the "
                    + "request from it.");
            }
        }
    }
}
