using Catga.Dispatch;

namespace Catga.Outbox;

/// <summary>
/// Stores the messages of a handler after the handler has succeeded. <see cref="UsesOutboxAttribute"/> adds this
/// behavior to a chain.
/// </summary>
/// <remarks>
/// <para>
/// When a handler returns a failure, throws or is canceled, its messages are discarded. If a handler sends another
/// request, the handler of that request has its own outbox: its messages are stored when it succeeds, even if the first
/// handler fails later.
/// </para>
/// <para>
/// In a transaction, the messages of a failed attempt are discarded with its changes. Without a transaction, a behavior
/// that retries the handler must have an order below <see cref="BehaviorOrder.Outbox"/>.
/// </para>
/// </remarks>
/// <typeparam name="TRequest">The type of the request.</typeparam>
/// <typeparam name="TResponse">The type of the response.</typeparam>
/// <param name="outbox">The outbox of the scope.</param>
/// <param name="store">Stores the messages.</param>
[RequiresRegistration(typeof(IOutboxStore), RequiresRegistrationAttribute.AnyStore)]
public sealed class OutboxBehavior<TRequest, TResponse>(IOutboxSessions outbox, IOutboxStore store)
    : IPipelineBehavior<TRequest, TResponse>
{
    /// <inheritdoc/>
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        IOutboxSession session = outbox.Start(typeof(TRequest), request as IIdentified);
        try
        {
            CatgaResult<TResponse> result = await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
            session.Close();
            return result.FindError(typeof(TRequest)) is null
                && await session.StoreAsync(store, cancellationToken).ConfigureAwait(false) is { } error
                    ? error
                    : result;
        }
        finally
        {
            session.Close();
        }
    }
}
