namespace Catga.Dispatch;

/// <summary>Calls a handler of a base type or an interface with a notification of a derived type.</summary>
internal sealed class BaseTypeHandler<TNotification>(NotificationSubscription subscription, object handler)
    : INotificationHandler<TNotification>
    where TNotification : INotification
{
    public ValueTask HandleAsync(TNotification notification, CancellationToken cancellationToken) =>
        subscription.HandleAsync(handler, notification, cancellationToken);
}
