namespace Catga;

/// <summary>
/// Runs handlers sequentially until one throws. The exception reaches the caller of <c>PublishAsync</c> unchanged.
/// </summary>
public sealed class StopAtFirstFailurePublisher : INotificationPublisher
{
    /// <inheritdoc/>
    public async ValueTask PublishAsync<TNotification>(
        IReadOnlyList<INotificationHandler<TNotification>> handlers,
        TNotification notification,
        CancellationToken cancellationToken)
        where TNotification : INotification
    {
        ArgumentNullException.ThrowIfNull(handlers);
        foreach (INotificationHandler<TNotification> handler in handlers)
            await handler.HandleAsync(notification, cancellationToken).ConfigureAwait(false);
    }
}
