namespace Catga;

/// <summary>The rest of the chain after a behavior: the next behaviors, then the handler.</summary>
/// <remarks>
/// The generator writes a struct for each step of the chain. The compiler can therefore inline the calls, and the chain
/// allocates no memory.
/// </remarks>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
public interface INext<TRequest, TResponse>
{
    /// <summary>
    /// Runs the rest of the chain. A behavior can call it several times (to retry) or not at all (to reject the
    /// request).
    /// </summary>
    /// <param name="request">The request to pass on, usually the one that the behavior received.</param>
    /// <param name="cancellationToken">The token to pass on.</param>
    /// <returns>The result of the rest of the chain. Await it only once.</returns>
    ValueTask<CatgaResult<TResponse>> InvokeAsync(TRequest request, CancellationToken cancellationToken);
}
