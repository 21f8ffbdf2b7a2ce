namespace Catga.Dispatch;

/// <summary>
/// Passes a notification and its handlers to an <see cref="INotificationPublisher"/>. It replaces the generated calls
/// when the handlers are in several assemblies, or when the application chose another publisher.
/// </summary>
internal sealed class PublisherNotificationChain<TNotification>(
    INotificationHandler<TNotification>[] handlers, INotificationPublisher publisher) : NotificationChain<TNotification>
    where TNotification : INotification
{
    public override ValueTask PublishAsync(TNotification notification, CancellationToken cancellationToken) =>
        handlers.Length == 0 ? default : publisher.PublishAsync(handlers, notification, cancellationToken);
}
