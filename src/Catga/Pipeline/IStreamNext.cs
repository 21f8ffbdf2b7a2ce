namespace Catga;

/// <summary>The rest of the chain of a stream request: the next behaviors, then the handler.</summary>
/// <typeparam name="TRequest">The type of the stream request.</typeparam>
/// <typeparam name="TItem">The type of the items.</typeparam>
public interface IStreamNext<TRequest, TItem>
{
    /// <summary>Runs the rest of the chain.</summary>
    /// <param name="request">The request to pass on, usually the one that the behavior received.</param>
    /// <param name="cancellationToken">The token to pass on.</param>
    /// <returns>The sequence of items from the rest of the chain.</returns>
    IAsyncEnumerable<TItem> Invoke(TRequest request, CancellationToken cancellationToken);
}
