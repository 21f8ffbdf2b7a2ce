namespace Catga.Dispatch;

/// <summary>Connects behaviors and handler by delegates. Used when the generator did not know all of them.</summary>
internal sealed class LinkedRequestChain<TRequest, TResponse> : RequestChain<TRequest, TResponse>
    where TRequest : IRequest<TResponse>
{
    private readonly Func<TRequest, CancellationToken, ValueTask<CatgaResult<TResponse>>> _firstStep;

    internal LinkedRequestChain(
        IRequestHandler<TRequest, TResponse> handler, IEnumerable<IPipelineBehavior<TRequest, TResponse>> behaviors)
    {
        _firstStep = handler.HandleAsync;
        foreach (IPipelineBehavior<TRequest, TResponse> behavior in behaviors.Reverse())
        {
            Next next = new(_firstStep);
            _firstStep = (request, cancellationToken) => behavior.HandleAsync(request, next, cancellationToken);
        }
    }

    public override ValueTask<CatgaResult<TResponse>> SendAsync(
        TRequest request, CancellationToken cancellationToken) => _firstStep(request, cancellationToken);

    private readonly struct Next(Func<TRequest, CancellationToken, ValueTask<CatgaResult<TResponse>>> rest)
        : INext<TRequest, TResponse>
    {
        public ValueTask<CatgaResult<TResponse>> InvokeAsync(TRequest request, CancellationToken cancellationToken) =>
            rest(request, cancellationToken);
    }
}
