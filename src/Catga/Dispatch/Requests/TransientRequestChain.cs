namespace Catga.Dispatch;

/// <summary>Recreates the chain for each request. A scope's mediator uses it if a part is transient.</summary>
internal sealed class TransientRequestChain<TRequest, TResponse>(
    Route route, BoundRoute bound, IServiceProvider services)
    : RequestChain<TRequest, TResponse>
    where TRequest : IRequest<TResponse>
{
    public override ValueTask<CatgaResult<TResponse>> SendAsync(
        TRequest request, CancellationToken cancellationToken) =>
        ((RequestChain<TRequest, TResponse>)route.CreateChain(bound, services)).SendAsync(request, cancellationToken);
}
