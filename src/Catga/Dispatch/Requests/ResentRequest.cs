namespace Catga.Dispatch;

/// <summary>Marks a request that enters its chain again in a new scope, so that telemetry counts it once.</summary>
/// <remarks>The mark lasts only for the synchronous start of that chain.</remarks>
internal static class ResentRequest
{
    [ThreadStatic]
    private static Type? _starting;

    internal static ValueTask<CatgaResult<TResponse>> SendAsync<TRequest, TResponse>(
        ISender sender, TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
    {
        _starting = typeof(TRequest);
        try
        {
            return sender.SendAsync<TRequest, TResponse>(request, cancellationToken);
        }
        finally
        {
            _starting = null;
        }
    }

    /// <summary>Whether a request has the mark. Only the first call finds it.</summary>
    internal static bool TakeMark(Type request)
    {
        bool isResent = _starting == request;
        _starting = null;
        return isResent;
    }
}
