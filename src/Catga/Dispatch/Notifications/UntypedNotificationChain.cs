namespace Catga.Dispatch;

/// <summary>Connects a typed call to the chain of a notification type first published through its interface.</summary>
internal sealed class UntypedNotificationChain<TNotification>(NotificationChain chain)
    : NotificationChain<TNotification>
    where TNotification : INotification
{
    public override ValueTask PublishAsync(TNotification notification, CancellationToken cancellationToken) =>
        chain.PublishUntypedAsync(notification, cancellationToken);
}
