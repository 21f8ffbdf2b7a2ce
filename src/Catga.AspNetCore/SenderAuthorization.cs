using System.Collections.Frozen;
using System.Runtime.CompilerServices;
using System.Security.Claims;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.Startup;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Catga.AspNetCore;

/// <summary>Enforces <c>[Authorize]</c> of a request that the application's own endpoint or controller sends.</summary>
/// <remarks>
/// It checks only the outermost send of an HTTP request or a hub connection. What a handler sends is the application's
/// decision, and a mapped endpoint has checked its own request.
/// </remarks>
internal sealed class SenderAuthorization(RouteCatalog catalog, CommandScope commands, IServiceScopeFactory scopes)
{
    private readonly FrozenDictionary<Type, object[]> _attributes = FindProtected(catalog)
        .ToFrozenDictionary(route => route.MessageType, route => EndpointAttributes.Of(route, catalog));

    internal static void AddTo(IServiceCollection services)
    {
        if (services.Any(service => service.ServiceType == typeof(SenderAuthorization)))
            return;

        RouteCatalog catalog = RouteCatalog.Of(services);
        services.TryAddSingleton<CommandScope>();
        services.AddSingleton<SenderAuthorization>();
        if (!RuntimeFeature.IsDynamicCodeSupported)
            return;

        // Each handler gets the behavior, because it must know whether a send is the outermost one.
        (int Routes, bool HasProtected) known = (-1, false);
        foreach (Type behavior in (Type[])[typeof(Behavior<,>), typeof(StreamBehavior<,>)])
        {
            catalog.Add(new OpenBehavior(behavior, ServiceLifetime.Singleton, BuiltInBehaviors.Authorization)
            {
                Applies = Applies,
            });
        }

        bool Applies(HandlerRoute route)
        {
            if (catalog.Routes.Count is var count && count != known.Routes)
                known = (count, FindProtected(catalog).Any());
            return known.HasProtected && !route.IsInternal;
        }
    }

    internal static IEnumerable<HandlerRoute> FindProtected(RouteCatalog catalog)
    {
        ILookup<Type, ServiceDescriptor> services = catalog.Services.ToLookup(each => each.ServiceType);
        return catalog.Routes.OfType<HandlerRoute>()
            .Where(route => !route.IsInternal && IsProtected(route, catalog, services[route.HandlerService]));
    }

    /// <summary>The middleware, which makes the HTTP request known to the sends in it.</summary>
    internal async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        // A task can outlive the request, whose context is then reused.
        StrongBox<object?> current = new(context);
        commands.Context = commands.Context with { HttpRequest = current };
        try
        {
            await next(context).ConfigureAwait(false);
        }
        finally
        {
            // With long polling, the methods of a hub run after the request that has opened the connection.
            current.Value = context.GetEndpoint()?.Metadata.GetMetadata<HubMetadata>() is null ? null : new HubUser(
                context.User,
                context.Features.Get<IAuthenticateResultFeature>()?.AuthenticateResult?.Ticket?.AuthenticationScheme);
        }
    }

    private static bool IsProtected(HandlerRoute route, RouteCatalog catalog, IEnumerable<ServiceDescriptor> services)
    {
        try
        {
            return EndpointAttributes.Of(route, catalog, services) is var attributes
                && Array.Exists(attributes, each => each is IAuthorizeData or IAuthorizationRequirementData)
                && !attributes.OfType<IAllowAnonymous>().Any();
        }
        catch (Exception failure) when (failure is FileNotFoundException or TypeLoadException)
        {
            // The application can run without the assemblies of a handler that it never uses.
            return false;
        }
    }

    /// <summary>Returns the HTTP request or hub user, and hides it until the caller's method returns.</summary>
    private object? Take()
    {
        if (commands.Context.HttpRequest is not StrongBox<object?> current)
            return null;
        commands.Context = commands.Context with { HttpRequest = null };
        return current.Value;
    }

    private async ValueTask<CatgaError?> CheckAsync(object? sender, Type type, object request)
    {
        if (sender is null || !_attributes.TryGetValue(type, out object[]? attributes))
            return null;

        if (sender is not HttpContext http)
            return await CheckAsync((HubUser)sender, attributes, type, request).ConfigureAwait(false);

        if (http.GetEndpoint()?.Metadata.GetMetadata<EndpointRequestPipeline>()?.Request == type)
            return null;

        IPolicyEvaluator evaluator = http.RequestServices.GetService<IPolicyEvaluator>()
            ?? throw new InvalidOperationException($"{TypeNames.Of(type)} has [Authorize]. Call AddAuthorization().");
        AuthorizationPolicy policy = await CombineAsync(http.RequestServices, attributes).ConfigureAwait(false);
        var user = await evaluator.AuthenticateAsync(policy, http).ConfigureAwait(false);

        // As for a mapped endpoint, a policy can decide by the HTTP context or by the request.
        PolicyAuthorizationResult result = await AuthorizeAsync(http).ConfigureAwait(false);
        if (result.Succeeded || (result.AuthorizationFailure is { FailCalled: false }
            && !(await AuthorizeAsync(new object()).ConfigureAwait(false)).Succeeded
            && (await AuthorizeAsync(request).ConfigureAwait(false)).Succeeded))
        {
            return null;
        }

        return Refuse(type, isSignedIn: !result.Challenged);

        Task<PolicyAuthorizationResult> AuthorizeAsync(object resource) =>
            evaluator.AuthorizeAsync(policy, user, http, resource);
    }

    private async Task<CatgaError?> CheckAsync(HubUser sender, object[] attributes, Type type, object request)
    {
        AsyncServiceScope scope = scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            // Without a request, no other scheme can authenticate the user.
            AuthorizationPolicy policy = await CombineAsync(scope.ServiceProvider, attributes).ConfigureAwait(false);
            ClaimsPrincipal user = policy.AuthenticationSchemes is []
                || policy.AuthenticationSchemes.Intersect(sender.Schemes?.Split(';') ?? []).Any()
                ? sender.User
                : new(new ClaimsIdentity());
            AuthorizationResult result = await scope.ServiceProvider.GetRequiredService<IAuthorizationService>()
                .AuthorizeAsync(user, request, policy).ConfigureAwait(false);
            return result.Succeeded ? null : Refuse(type, user.Identity?.IsAuthenticated == true);
        }
    }

    private static CatgaError Refuse(Type type, bool isSignedIn) => isSignedIn
        ? new(CatgaErrorCodes.Forbidden, $"The user is not allowed to send {TypeNames.Of(type)}.")
        : new(CatgaErrorCodes.Unauthorized, $"{TypeNames.Of(type)} requires a signed-in user.");

    private static async Task<AuthorizationPolicy> CombineAsync(IServiceProvider services, object[] attributes)
    {
        AuthorizationPolicyBuilder all = new();
        if (attributes.OfType<IAuthorizeData>().ToArray() is [_, ..] named)
        {
            IAuthorizationPolicyProvider policies = services.GetRequiredService<IAuthorizationPolicyProvider>();
            all.Combine((await AuthorizationPolicy.CombineAsync(policies, named).ConfigureAwait(false))!);
        }

        return all.AddRequirements(
            [.. attributes.OfType<IAuthorizationRequirementData>().SelectMany(each => each.GetRequirements())]).Build();
    }

    private sealed record HubUser(ClaimsPrincipal User, string? Schemes);

    private sealed class Behavior<TRequest, TResponse>(SenderAuthorization authorization)
        : IPipelineBehavior<TRequest, TResponse>
    {
        public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
            TRequest request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<TRequest, TResponse> =>
            await authorization.CheckAsync(authorization.Take(), typeof(TRequest), request!).ConfigureAwait(false)
                ?? await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
    }

    private sealed class StreamBehavior<TRequest, TItem>(SenderAuthorization authorization)
        : IStreamPipelineBehavior<TRequest, TItem>
    {
        public async IAsyncEnumerable<TItem> HandleAsync<TNext>(
            TRequest request, TNext next, [EnumeratorCancellation] CancellationToken cancellationToken)
            where TNext : struct, IStreamNext<TRequest, TItem>
        {
            if (await authorization.CheckAsync(authorization.Take(), typeof(TRequest), request!).ConfigureAwait(false)
                is { } refusal)
            {
                throw new CatgaException(refusal);
            }

            await foreach (TItem item in next.Invoke(request, cancellationToken).ConfigureAwait(false))
                yield return item;
        }
    }
}
