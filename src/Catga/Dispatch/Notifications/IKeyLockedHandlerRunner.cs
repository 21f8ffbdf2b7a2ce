namespace Catga.Dispatch;

/// <summary>Runs a handler with <see cref="OneAtATimeAttribute"/> for an event that is published directly.</summary>
internal interface IKeyLockedHandlerRunner
{
    ValueTask RunAsync(
        NotificationSubscription subscription,
        object handler,
        INotification notification,
        CancellationToken cancellationToken);
}

/// <summary>Wraps a handler in a chain, so that it runs only while it holds its key lock.</summary>
internal sealed class KeyLockedHandler<TNotification>(
    IKeyLockedHandlerRunner? runner, NotificationSubscription subscription, object handler)
    : INotificationHandler<TNotification>
    where TNotification : INotification
{
    public ValueTask HandleAsync(TNotification notification, CancellationToken cancellationToken) =>
        runner?.RunAsync(subscription, handler, notification, cancellationToken) ?? throw new InvalidOperationException(
            $"{handler.GetType().Name} has [OneAtATime], which needs transactions. Call "
            + $"{RequiresRegistrationAttribute.AnyStore}.");
}
