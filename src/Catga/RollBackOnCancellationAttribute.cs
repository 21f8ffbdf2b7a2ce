namespace Catga;

/// <summary>
/// Rolls back a request if its handler returns success after cancellation. Use it on a handler that can stop early
/// without throwing. The sender receives an <see cref="OperationCanceledException"/>.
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
