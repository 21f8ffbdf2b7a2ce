namespace Catga;

/// <summary>Handles a request. Each request has exactly one handler.</summary>
/// <remarks>
/// To reject a request, return an error: <c>return CatgaError.NotFound("order 7");</c>. An exception that the handler
/// throws reaches the caller of <c>SendAsync</c> unchanged.
/// </remarks>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
public interface IRequestHandler<TRequest, TResponse>
    where TRequest : IRequest<TResponse>
{
    /// <summary>Handles one request.</summary>
    /// <param name="request">The request; never null.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting for the response.</param>
    /// <returns>The response, or the error that explains why there is none.</returns>
    ValueTask<CatgaResult<TResponse>> HandleAsync(TRequest request, CancellationToken cancellationToken);
}

/// <summary>Handles a request that returns no value. Each request has exactly one handler.</summary>
/// <typeparam name="TRequest">The type of the request.</typeparam>
public interface IRequestHandler<TRequest> : IRequestHandler<TRequest, Unit>
    where TRequest : IRequest<Unit>;
