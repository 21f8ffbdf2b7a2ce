namespace Catga.Dispatch;

/// <summary>
/// The chain of a notification when its handlers are in several assemblies or when the application chose another
/// publisher.
/// </summary>
internal sealed class PublisherNotificationChain<TNotification>(
    INotificationHandler<TNotification>[] handlers, INotificationPublisher publisher) : NotificationChain<TNotification>
    where TNotification : INotification
{
    public override ValueTask PublishAsync(TNotification notification, CancellationToken cancellationToken) =>
        handlers.Length == 0 ? default : publisher.PublishAsync(handlers, notification, cancellationToken);
}
