namespace Catga.Dispatch;

/// <summary>The chain of a request that is handled by its base class's handler.</summary>
internal sealed class DerivedRequestChain<TRequest, TResponse>(RequestChain<TResponse> chain)
    : RequestChain<TRequest, TResponse>
    where TRequest : IRequest<TResponse>
{
    public override ValueTask<CatgaResult<TResponse>> SendAsync(
        TRequest request, CancellationToken cancellationToken) => chain.SendUntypedAsync(request, cancellationToken);
}
