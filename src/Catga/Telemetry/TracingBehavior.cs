using System.Runtime.CompilerServices;
using Catga.Dispatch;

namespace Catga.Telemetry;

/// <summary>
/// Records an activity and the duration of each request. <see cref="TracedAttribute"/> adds this behavior to a chain.
/// </summary>
/// <remarks>
/// Results, exceptions and cancellation pass through unchanged. When there is no listener, the request is passed on
/// directly and no memory is allocated.
/// </remarks>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
public sealed class TracingBehavior<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
{
    private readonly string _requestName = MessageNames.Of(typeof(TRequest));

    /// <inheritdoc/>
    public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        if (!CatgaInstruments.HasRequestListeners || ResentRequest.TakeMark(typeof(TRequest)))
            return next.InvokeAsync(request, cancellationToken);

        return ObserveAsync(request, next, cancellationToken);
    }

    // The activity must start inside an async method. Then it is the current activity for the rest of the chain, but
    // not for the caller after the request has ended.
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<CatgaResult<TResponse>> ObserveAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        using RequestObservation observation = RequestObservation.Start(_requestName);
        try
        {
            CatgaResult<TResponse> result = await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
            observation.Complete(result.FindError(typeof(TRequest)));
            return result;
        }
        catch (Exception failure)
        {
            observation.Fail(failure, cancellationToken);
            throw;
        }
    }
}
