using Catga.Execution;

namespace Catga.Outbox;

/// <summary>One call of a handler by the behaviors inside its transaction.</summary>
/// <param name="requestType">The type of the request.</param>
/// <param name="request">The request, which can carry entities.</param>
/// <param name="context">The context in which the behaviors run.</param>
/// <param name="outer">The attempt whose handler has sent the request.</param>
internal sealed class HandlerAttempt(Type requestType, object request, HandlerContext context, HandlerAttempt? outer)
{
    internal Type RequestType => requestType;

    internal object Request => request;

    /// <summary>Removes the messages that the attempt has enqueued.</summary>
    internal Action? DiscardMessages { get; } = (context.OutboxSession as OutboxSession)?.CreateSavepoint(requestType);

    /// <summary>Whether another attempt has run concurrently, as with hedging. An undo would erase both.</summary>
    internal bool HasOverlapped { get; set; }

    private HandlerContext Context => context;

    private HandlerAttempt? Outer => outer;

    internal bool IsSibling(HandlerAttempt other) => ReferenceEquals(context, other.Context) && outer == other.Outer;
}

/// <summary>Runs a handler in the current transaction of a store, and undoes its changes if it fails.</summary>
internal interface IAttemptRunner
{
    ValueTask<CatgaResult<TResponse>> RunAsync<TResponse>(
        HandlerAttempt attempt,
        Func<CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
        CancellationToken cancellationToken);
}
