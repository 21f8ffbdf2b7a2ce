namespace Catga.Dispatch;

/// <summary>Connects a stream's behaviors and handler by delegates, if the generator did not know them all.</summary>
internal sealed class LinkedStreamChain<TRequest, TItem> : StreamChain<TRequest, TItem>
    where TRequest : IStreamRequest<TItem>
{
    private readonly Func<TRequest, CancellationToken, IAsyncEnumerable<TItem>> _firstStep;

    internal LinkedStreamChain(
        IStreamRequestHandler<TRequest, TItem> handler, IEnumerable<IStreamPipelineBehavior<TRequest, TItem>> behaviors)
    {
        _firstStep = handler.HandleAsync;
        foreach (IStreamPipelineBehavior<TRequest, TItem> behavior in behaviors.Reverse())
        {
            Next next = new(_firstStep);
            _firstStep = (request, cancellationToken) => behavior.HandleAsync(request, next, cancellationToken);
        }
    }

    public override IAsyncEnumerable<TItem> Stream(TRequest request, CancellationToken cancellationToken) =>
        _firstStep(request, cancellationToken);

    private readonly struct Next(Func<TRequest, CancellationToken, IAsyncEnumerable<TItem>> rest)
        : IStreamNext<TRequest, TItem>
    {
        public IAsyncEnumerable<TItem> Invoke(TRequest request, CancellationToken cancellationToken) =>
            rest(request, cancellationToken);
    }
}
