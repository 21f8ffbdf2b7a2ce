namespace Catga.Dispatch;

/// <summary>Recreates the handlers for each publication. A scope's mediator uses it if one is transient.</summary>
internal sealed class TransientNotificationChain<TNotification>(
    Route route, BoundRoute bound, IServiceProvider services) : NotificationChain<TNotification>
    where TNotification : INotification
{
    public override ValueTask PublishAsync(TNotification notification, CancellationToken cancellationToken) =>
        ((NotificationChain<TNotification>)route.CreateChain(bound, services))
            .PublishAsync(notification, cancellationToken);
}
