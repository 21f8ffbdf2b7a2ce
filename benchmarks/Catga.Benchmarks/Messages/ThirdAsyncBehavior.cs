namespace Catga.Benchmarks.Messages;

/// <summary>The third of three behaviors that await the response, as most application behaviors do.</summary>
public sealed class ThirdAsyncBehavior<TRequest, TResponse> : IPipelineBehavior<TRequest, TResponse>
{
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse> =>
        await next.InvokeAsync(request, cancellationToken);
}
