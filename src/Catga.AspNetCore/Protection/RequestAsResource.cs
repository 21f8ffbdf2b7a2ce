using System.IO.Pipelines;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Infrastructure;
using Microsoft.AspNetCore.Http.Features;

namespace Catga.AspNetCore.Protection;

/// <summary>Evaluates an attribute's authorization policy with the request as its resource.</summary>
/// <remarks>
/// ASP.NET Core gives policies the HTTP context. This extra requirement fulfills the others if they accept the request.
/// It runs in the authorization middleware, so a rejected caller reaches no cache, filter or behavior.
/// </remarks>
/// <param name="required">The endpoint's own requirements, which the request never fulfills.</param>
/// <param name="read">Builds the request.</param>
internal sealed class RequestAsResource(EndpointRequirements required, Func<HttpContext, Task<object>> read)
    : IAuthorizationRequirementData, IAuthorizationRequirement, IAuthorizationHandler
{
    private static readonly object Key = new();

    public IEnumerable<IAuthorizationRequirement> GetRequirements() => [this];

    public async Task HandleAsync(AuthorizationHandlerContext context)
    {
        context.Succeed(this);
        IAuthorizationRequirement[] pending = [.. context.PendingRequirements];
        if (context is not { HasFailed: false, Resource: HttpContext http } || pending.Length == 0
            || Array.Exists(pending, IsAboutUser))
        {
            return;
        }

        // The handlers of the application may run after this one, so a pending requirement has not failed yet.
        AuthorizationResult usual = await AuthorizeAsync(http, http, pending).ConfigureAwait(false);
        if (usual.Succeeded || (usual.Failure is { FailCalled: false, FailedRequirements: var failed }
            && await AcceptsRequestAsync(http, [.. failed]).ConfigureAwait(false)))
        {
            Array.ForEach(pending, context.Succeed);
        }
    }

    /// <summary>Whether a requirement looks only at the user, so that no resource can fulfill it.</summary>
    internal static bool IsAboutUser(IAuthorizationRequirement requirement) => requirement
        is DenyAnonymousAuthorizationRequirement or RolesAuthorizationRequirement or ClaimsAuthorizationRequirement;

    /// <summary>Checks the request that is really sent, because a middleware or a filter may have changed it.</summary>
    internal static async ValueTask<bool> StillAcceptsAsync(HttpContext http, object request) =>
        !http.Items.TryGetValue(Key, out object? requirements)
        || await PassesAsync(http, request, (IAuthorizationRequirement[])requirements!).ConfigureAwait(false);

    private async Task<bool> AcceptsRequestAsync(HttpContext http, IAuthorizationRequirement[] failed)
    {
        IServiceProvider services = http.RequestServices;
        try
        {
            // A policy that accepts any object only restricts HTTP contexts, and it has rejected this one.
            if (await PassesAsync(http, new object(), failed).ConfigureAwait(false))
                return false;

            IAuthorizationRequirement[] own = await required
                .FindRequirementsAsync(services.GetRequiredService<IAuthorizationPolicyProvider>())
                .ConfigureAwait(false);
            if (!await PassesAsync(http, http, own).ConfigureAwait(false))
                return false;

            object request = await PeekAsync(http).ConfigureAwait(false);
            http.Items[Key] = failed;
            return await PassesAsync(http, request, failed).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            // The request cannot be read, or the policy casts its resource to an HTTP context.
            ILogger logger = services.GetRequiredService<ILogger<RequestAsResource>>();
            ProtectionLog.NoResource(logger, failure);
            return false;
        }
    }

    /// <summary>Builds the request, and leaves the whole body for the endpoint.</summary>
    private async Task<object> PeekAsync(HttpContext http)
    {
        http.Request.EnableBuffering();
        IRequestBodyPipeFeature? usual = http.Features.Get<IRequestBodyPipeFeature>();
        var reader = PipeReader.Create(http.Request.Body, new(leaveOpen: true));
        http.Features.Set<IRequestBodyPipeFeature>(new BodyPipe(reader));
        try
        {
            return await read(http).ConfigureAwait(false);
        }
        finally
        {
            await reader.CompleteAsync().ConfigureAwait(false);
            http.Features.Set(usual);
            http.Request.Body.Position = 0;
        }
    }

    private static async Task<bool> PassesAsync(
        HttpContext http, object resource, IAuthorizationRequirement[] requirements) =>
        requirements.Length == 0
        || (await AuthorizeAsync(http, resource, requirements).ConfigureAwait(false)).Succeeded;

    private static Task<AuthorizationResult> AuthorizeAsync(
        HttpContext http, object resource, IAuthorizationRequirement[] requirements) =>
        http.RequestServices.GetRequiredService<IAuthorizationService>()
            .AuthorizeAsync(http.User, resource, requirements);

    private sealed record BodyPipe(PipeReader Reader) : IRequestBodyPipeFeature;
}
