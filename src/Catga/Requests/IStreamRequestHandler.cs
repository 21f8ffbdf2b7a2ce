namespace Catga;

/// <summary>Handles a stream request. Each stream request has exactly one handler.</summary>
/// <typeparam name="TRequest">The type of the stream request.</typeparam>
/// <typeparam name="TItem">The type of the items.</typeparam>
public interface IStreamRequestHandler<TRequest, TItem>
    where TRequest : IStreamRequest<TItem>
{
    /// <summary>Produces the items. No code runs before the caller asks for the first item.</summary>
    /// <param name="request">The request; never null.</param>
    /// <param name="cancellationToken">Canceled when the caller needs no more items.</param>
    /// <returns>The sequence of items.</returns>
    IAsyncEnumerable<TItem> HandleAsync(TRequest request, CancellationToken cancellationToken);
}
