namespace Catga;

/// <summary>
/// Calls a delegate in place of the rest of the chain, so that you can test a behavior without a mediator or handler.
/// </summary>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
/// <param name="handler">Returns the request's result in place of the handler.</param>
public readonly struct DelegateNext<TRequest, TResponse>(
    Func<TRequest, CancellationToken, ValueTask<CatgaResult<TResponse>>> handler) : INext<TRequest, TResponse>
{
    /// <summary>Creates an instance from a synchronous delegate that takes no cancellation token.</summary>
    /// <param name="handler">Returns the request's result in place of the handler.</param>
    public DelegateNext(Func<TRequest, CatgaResult<TResponse>> handler)
        : this((request, _) => new ValueTask<CatgaResult<TResponse>>(handler(request)))
    {
    }

    /// <inheritdoc/>
    public ValueTask<CatgaResult<TResponse>> InvokeAsync(TRequest request, CancellationToken cancellationToken) =>
        handler(request, cancellationToken);
}
