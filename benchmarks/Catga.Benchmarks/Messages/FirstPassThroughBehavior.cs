namespace Catga.Benchmarks.Messages;

/// <summary>The first of three behaviors that only call the rest of the chain.</summary>
public sealed class FirstPassThroughBehavior<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
{
    public ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        next.InvokeAsync(request, cancellationToken);
}
