namespace Catga.Dispatch;

/// <summary>Decides whether the success of a handler counts after its token was canceled.</summary>
/// <remarks>
/// A handler that leaves its loop early returns the same success as one that has finished. So a success counts only if
/// the handler has <see cref="CommitOnCancellationAttribute"/>.
/// </remarks>
internal static class CancellationRule
{
    internal static bool Accepts(Type handler) =>
        AttributeReader.Find<CommitOnCancellationAttribute>(handler) is not null;

    /// <summary>Throws an <see cref="OperationCanceledException"/> if a handler's success doesn't count.</summary>
    internal static void Check(Type handler, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested && !Accepts(handler))
            throw new OperationCanceledException(cancellationToken);
    }

    /// <summary>Checks the handler of a request. An event has several, so its pipeline checks each one.</summary>
    internal static void Check(RouteCatalog catalog, Type message, CancellationToken cancellationToken)
    {
        if (cancellationToken.IsCancellationRequested && catalog.Find(message) is HandlerRoute route)
            Check(catalog.HandlersOf(route).First().Type, cancellationToken);
    }
}
