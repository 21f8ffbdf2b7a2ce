using System.Runtime.CompilerServices;

namespace Catga.Dispatch;

/// <summary>
/// The chain of a request whose response is a <typeparamref name="TResponse"/>. The request type is known only at run
/// time.
/// </summary>
/// <typeparam name="TResponse">The type of the response.</typeparam>
public abstract class RequestChain<TResponse> : Chain
{
    /// <summary>Sends a request known only by its interface. It must have the type that this chain handles.</summary>
    internal abstract ValueTask<CatgaResult<TResponse>> SendUntypedAsync(
        IRequest<TResponse> request, CancellationToken cancellationToken);
}

/// <summary>The chain of requests of type <typeparamref name="TRequest"/>.</summary>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
public abstract class RequestChain<TRequest, TResponse> : RequestChain<TResponse>
    where TRequest : IRequest<TResponse>
{
    /// <summary>Sends a request through the behaviors to the handler.</summary>
    /// <param name="request">The request.</param>
    /// <param name="cancellationToken">Canceled when the caller no longer needs the response.</param>
    /// <returns>The response, or an error.</returns>
    public abstract ValueTask<CatgaResult<TResponse>> SendAsync(TRequest request, CancellationToken cancellationToken);

    // The mediator found this chain by the type of the request, so a class needs no second type check. That check would
    // take as long as the rest of the call. A struct is unboxed.
    internal sealed override ValueTask<CatgaResult<TResponse>> SendUntypedAsync(
        IRequest<TResponse> request, CancellationToken cancellationToken)
    {
        if (typeof(TRequest).IsValueType)
            return SendAsync((TRequest)request, cancellationToken);

        return SendAsync(Unsafe.As<IRequest<TResponse>, TRequest>(ref request), cancellationToken);
    }
}
