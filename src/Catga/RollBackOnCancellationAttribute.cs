namespace Catga;

/// <summary>
/// Gives the sender an <see cref="OperationCanceledException"/> if a handler without a transaction returns success
/// after cancellation, and discards its messages. A handler with a transaction needs no attribute.
/// </summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
[PipelineBehavior(typeof(RollBackOnCancellationBehavior<,>), Order = BehaviorOrder.RollBackOnCancellation)]
public sealed class RollBackOnCancellationAttribute : Attribute;

/// <summary>
/// Turns a success after a cancellation into an exception. <see cref="RollBackOnCancellationAttribute"/> adds this
/// behavior.
/// </summary>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
public sealed class RollBackOnCancellationBehavior<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
{
    /// <inheritdoc/>
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        CatgaResult<TResponse> result = await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
        if (result.FindError(typeof(TRequest)) is null)
            cancellationToken.ThrowIfCancellationRequested();
        return result;
    }
}
