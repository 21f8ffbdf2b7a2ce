namespace Catga;

/// <summary>
/// Starts a notification handler. An exception that the handler throws before its first await becomes a failed task,
/// like any later exception.
/// </summary>
internal static class NotificationHandlerInvoker
{
    internal static ValueTask Run<TNotification>(
        INotificationHandler<TNotification> handler, TNotification notification, CancellationToken cancellationToken)
        where TNotification : INotification
    {
        try
        {
            return handler.HandleAsync(notification, cancellationToken);
        }
        catch (Exception failure)
        {
            return ValueTask.FromException(failure);
        }
    }
}
