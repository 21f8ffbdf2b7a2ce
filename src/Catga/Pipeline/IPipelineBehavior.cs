namespace Catga;

/// <summary>
/// Code that runs around the handlers of requests, such as validation, tracing, retries or transactions.
/// </summary>
/// <remarks>
/// <para>
/// To use a behavior, put <see cref="PipelineBehaviorAttribute"/> on a handler, a custom attribute or the assembly. To
/// add it to one request at run time, call <c>AddPipelineBehavior</c>. An open generic behavior applies to all requests
/// that satisfy its constraints.
/// </para>
/// <para>
/// A behavior that returns without calling <c>next</c> determines the request's result. Exceptions and cancellation
/// pass through the chain unchanged unless a behavior catches them.
/// </para>
/// </remarks>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
public interface IPipelineBehavior<TRequest, TResponse>
{
    /// <summary>Handles a request before the handler runs, and the result after it has run.</summary>
    /// <typeparam name="TNext">The struct that the generator wrote for the rest of this chain.</typeparam>
    /// <param name="request">The request.</param>
    /// <param name="next">The rest of the chain.</param>
    /// <param name="cancellationToken">Canceled when the caller stops waiting for the response.</param>
    /// <returns>The result of the request.</returns>
    ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>;
}
