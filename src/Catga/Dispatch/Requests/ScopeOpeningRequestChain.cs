using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>
/// Opens a scope for each request and disposes it after the response. A mediator outside any scope uses it for scoped
/// chains.
/// </summary>
internal sealed class ScopeOpeningRequestChain<TRequest, TResponse>(
    Route route, BoundRoute bound, IServiceScopeFactory scopes)
    : RequestChain<TRequest, TResponse>
    where TRequest : IRequest<TResponse>
{
    public override async ValueTask<CatgaResult<TResponse>> SendAsync(
        TRequest request, CancellationToken cancellationToken)
    {
        AsyncServiceScope scope = scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            Chain chain = route.CreateChain(bound, scope.ServiceProvider);
            return await ((RequestChain<TRequest, TResponse>)chain).SendAsync(request, cancellationToken)
                .ConfigureAwait(false);
        }
    }
}
