namespace Catga;

/// <summary>
/// Code that runs around the handlers of stream requests. Use it in the same way as
/// <see cref="IPipelineBehavior{TRequest, TResponse}"/>.
/// </summary>
/// <typeparam name="TRequest">The type of the stream request.</typeparam>
/// <typeparam name="TItem">The type of the items.</typeparam>
public interface IStreamPipelineBehavior<TRequest, TItem>
{
    /// <summary>Handles a stream request before the handler runs, and the items that the handler returns.</summary>
    /// <typeparam name="TNext">The struct that the generator wrote for the rest of this chain.</typeparam>
    /// <param name="request">The request.</param>
    /// <param name="next">The rest of the chain.</param>
    /// <param name="cancellationToken">Canceled when the caller needs no more items.</param>
    /// <returns>The sequence of items.</returns>
    IAsyncEnumerable<TItem> HandleAsync<TNext>(TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, IStreamNext<TRequest, TItem>;
}
