namespace Catga.Dispatch;

/// <summary>Recreates the chain for each stream request. A scope's mediator uses it if a part is transient.</summary>
internal sealed class TransientStreamChain<TRequest, TItem>(Route route, BoundRoute bound, IServiceProvider services)
    : StreamChain<TRequest, TItem>
    where TRequest : IStreamRequest<TItem>
{
    public override IAsyncEnumerable<TItem> Stream(TRequest request, CancellationToken cancellationToken) =>
        ((StreamChain<TRequest, TItem>)route.CreateChain(bound, services)).Stream(request, cancellationToken);
}
