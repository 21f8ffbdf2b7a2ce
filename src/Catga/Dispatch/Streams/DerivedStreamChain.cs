namespace Catga.Dispatch;

/// <summary>The chain of a stream request that is handled by its base class's handler.</summary>
internal sealed class DerivedStreamChain<TRequest, TItem>(StreamChain<TItem> chain) : StreamChain<TRequest, TItem>
    where TRequest : IStreamRequest<TItem>
{
    public override IAsyncEnumerable<TItem> Stream(TRequest request, CancellationToken cancellationToken) =>
        chain.StreamUntyped(request, cancellationToken);
}
