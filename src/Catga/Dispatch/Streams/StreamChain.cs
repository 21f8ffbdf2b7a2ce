namespace Catga.Dispatch;

/// <summary>
/// The chain of a stream request whose items are of type <typeparamref name="TItem"/>. The request type is known only
/// at run time.
/// </summary>
/// <typeparam name="TItem">The type of the items.</typeparam>
public abstract class StreamChain<TItem> : Chain
{
    /// <summary>Starts the sequence of a request that the caller knows only by its interface.</summary>
    internal abstract IAsyncEnumerable<TItem> StreamUntyped(
        IStreamRequest<TItem> request, CancellationToken cancellationToken);
}

/// <summary>The chain of stream requests of type <typeparamref name="TRequest"/>.</summary>
/// <typeparam name="TRequest">The type of the stream request.</typeparam>
/// <typeparam name="TItem">The type of the items.</typeparam>
public abstract class StreamChain<TRequest, TItem> : StreamChain<TItem>
    where TRequest : IStreamRequest<TItem>
{
    /// <summary>Starts the sequence of items that the behaviors and the handler produce.</summary>
    /// <param name="request">The request.</param>
    /// <param name="cancellationToken">Canceled when the caller needs no more items.</param>
    /// <returns>The sequence of items.</returns>
    public abstract IAsyncEnumerable<TItem> Stream(TRequest request, CancellationToken cancellationToken);

    internal sealed override IAsyncEnumerable<TItem> StreamUntyped(
        IStreamRequest<TItem> request, CancellationToken cancellationToken) =>
        Stream((TRequest)request, cancellationToken);
}
