namespace Catga;

/// <summary>Sends requests to their handlers.</summary>
public interface ISender
{
    /// <summary>Sends a request through its behaviors to its handler.</summary>
    /// <remarks>
    /// When the compiler knows the type of the request, it binds the call directly to the generated chain. All other
    /// calls (through a mock, a delegate or another language) find the same chain by the run-time type of the request.
    /// </remarks>
    /// <typeparam name="TResponse">The type of the response. The compiler infers it from the request.</typeparam>
    /// <param name="request">The request.</param>
    /// <param name="cancellationToken">Cancel this token when you no longer need the response.</param>
    /// <returns>The response, or the error that explains why there is none.</returns>
    /// <exception cref="MissingHandlerException">No handler is registered for the request.</exception>
    ValueTask<CatgaResult<TResponse>> SendAsync<TResponse>(
        IRequest<TResponse> request, CancellationToken cancellationToken = default);

    /// <summary>Sends a request as its concrete type, so that a struct request is never boxed.</summary>
    /// <typeparam name="TRequest">The type of the request.</typeparam>
    /// <typeparam name="TResponse">The type of the response.</typeparam>
    /// <param name="request">The request.</param>
    /// <param name="cancellationToken">Cancel this token when you no longer need the response.</param>
    /// <returns>The response, or the error that explains why there is none.</returns>
    /// <exception cref="MissingHandlerException">No handler is registered for the request.</exception>
    ValueTask<CatgaResult<TResponse>> SendAsync<TRequest, TResponse>(
        TRequest request, CancellationToken cancellationToken = default)
        where TRequest : IRequest<TResponse>;

    /// <summary>Requests a sequence of items. The handler runs while you read the sequence.</summary>
    /// <typeparam name="TItem">The type of the items. The compiler infers it from the request.</typeparam>
    /// <param name="request">The stream request.</param>
    /// <param name="cancellationToken">Cancel this token when you need no more items.</param>
    /// <returns>The sequence of items.</returns>
    /// <exception cref="MissingHandlerException">No handler is registered for the request.</exception>
    IAsyncEnumerable<TItem> StreamAsync<TItem>(
        IStreamRequest<TItem> request, CancellationToken cancellationToken = default);
}
