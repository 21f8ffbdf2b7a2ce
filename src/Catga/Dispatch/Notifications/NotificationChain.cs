namespace Catga.Dispatch;

/// <summary>The chain of a notification whose type is known only at run time.</summary>
public abstract class NotificationChain : Chain
{
    /// <summary>Publishes a notification that the caller knows only by its interface.</summary>
    /// <param name="notification">The notification. It must have the type that this chain handles.</param>
    /// <param name="cancellationToken">Canceled when the handlers should stop.</param>
    /// <returns>A task that completes when all handlers have run.</returns>
    public abstract ValueTask PublishUntypedAsync(INotification notification, CancellationToken cancellationToken);
}

/// <summary>The chain of notifications of type <typeparamref name="TNotification"/>.</summary>
/// <typeparam name="TNotification">The type of the notification.</typeparam>
public abstract class NotificationChain<TNotification> : NotificationChain
    where TNotification : INotification
{
    /// <summary>Calls every handler of this chain.</summary>
    /// <param name="notification">The notification.</param>
    /// <param name="cancellationToken">Canceled when the handlers should stop.</param>
    /// <returns>A task that completes when all handlers have run.</returns>
    public abstract ValueTask PublishAsync(TNotification notification, CancellationToken cancellationToken);

    /// <inheritdoc/>
    public override ValueTask PublishUntypedAsync(INotification notification, CancellationToken cancellationToken) =>
        PublishAsync((TNotification)notification, cancellationToken);
}
