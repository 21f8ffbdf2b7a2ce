using System.Diagnostics;

namespace Catga.Dispatch;

/// <summary>Makes the original call of a publisher instead of the call that was bound at compile time.</summary>
[StackTraceHidden]
internal sealed class ForwardingNotificationChain<TNotification>(IPublisher publisher)
    : NotificationChain<TNotification>
    where TNotification : INotification
{
    public override ValueTask PublishAsync(TNotification notification, CancellationToken cancellationToken) =>
        publisher.PublishAsync(notification, cancellationToken);
}
