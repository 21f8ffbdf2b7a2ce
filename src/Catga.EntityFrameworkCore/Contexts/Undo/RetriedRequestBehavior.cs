using System.Runtime.CompilerServices;
using Catga.Dispatch;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Lists a request in <see cref="ScopeContexts.Retried"/> for all attempts of <c>[Retry]</c>.</summary>
/// <remarks>A caller that sends a failed request again sees what the handler has set, but a retry must not.</remarks>
internal sealed class RetriedRequestBehavior<TRequest, TResponse>(ScopeContexts scope)
    : IPipelineBehavior<TRequest, TResponse>
    where TRequest : notnull
{
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        scope.Retried[request] = null;
        try
        {
            return await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            scope.Retried.TryRemove(request, out _);
        }
    }
}

internal static class RetriedRequestBehavior
{
    /// <summary>Adds the behavior to the requests whose retries each have their own transaction.</summary>
    internal static void AddTo(IServiceCollection services)
    {
        if (!RuntimeFeature.IsDynamicCodeSupported)
            return;

        RouteCatalog catalog = RouteCatalog.Of(services);
        catalog.Add(new OpenBehavior(
            typeof(RetriedRequestBehavior<,>), ServiceLifetime.Scoped, BuiltInBehaviors.RetriedRequest)
        {
            DependsOnChain = true,
            Applies = route => catalog.BehaviorsOf(route, declaredOnly: true) is var chain
                && Array.Exists(chain, static part => part.Order == BehaviorOrder.Retry)
                && Array.Exists(chain, static part => part.Is(typeof(TransactionalBehavior<,>))),
        });
    }
}
