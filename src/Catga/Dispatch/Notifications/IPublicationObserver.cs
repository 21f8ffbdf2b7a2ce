namespace Catga.Dispatch;

/// <summary>Observes the event handlers of a scope, which can leave changes unsaved.</summary>
internal interface IPublicationObserver
{
    /// <summary>Receives the events that the scope publishes; null while they don't matter.</summary>
    Action<object>? OnPublished { get; }

    /// <summary>Is called when the scope creates the handlers of an event.</summary>
    void Watch(Type eventType);
}

/// <summary>Reports each event to an <see cref="IPublicationObserver"/> before its handlers run.</summary>
internal sealed class ObservedNotificationChain<TNotification>(
    NotificationChain<TNotification> handlers, IPublicationObserver observer) : NotificationChain<TNotification>
    where TNotification : INotification
{
    public override ValueTask PublishAsync(TNotification notification, CancellationToken cancellationToken)
    {
        observer.OnPublished?.Invoke(notification);
        return handlers.PublishAsync(notification, cancellationToken);
    }
}
