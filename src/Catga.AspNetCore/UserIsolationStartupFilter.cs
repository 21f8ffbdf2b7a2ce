using System.Reflection;
using System.Runtime.CompilerServices;
using Catga.AspNetCore.Binding;
using Catga.Dispatch;
using Catga.Startup;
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
        bool isProtected = catalog is not null && options.Value.Attributes != EndpointAttributeMode.Ignore
            && SenderAuthorization.FindProtected(catalog).Any();
        if (isProtected)
            application.Use(application.ApplicationServices.GetRequiredService<SenderAuthorization>().InvokeAsync);
        next(application);
        if (catalog?.Routes.Any(route => UserClaimSource.ListClaimMembers(route.MessageType).Any()) == true)
            RefuseOpenClaims(application.ApplicationServices.GetService<EndpointDataSource>()?.Endpoints ?? []);
        if (isProtected && !RuntimeFeature.IsDynamicCodeSupported)
            RefuseUnchecked(catalog!, application.ApplicationServices);
    };

    private static void RefuseUnchecked(RouteCatalog catalog, IServiceProvider services)
    {
        string names = StartupReport.List(
            SenderAuthorization.FindProtected(catalog).Select(route => TypeNames.Of(route.MessageType)));
        services.GetService<RuntimeWarnings>()?.Warn(
            WarningCode.AuthorizeNotEnforced,
            $"With Native AOT, Catga cannot enforce [Authorize] for these requests: {names}. Protect the endpoints "
            + "that send them, or enforce the attribute in a behavior. Then set Catga:Http:Attributes to Ignore.");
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
