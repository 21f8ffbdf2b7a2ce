using System.ComponentModel;

namespace Catga.Dispatch;

/// <summary>The base class of generated notification chains. It runs all handlers sequentially.</summary>
/// <typeparam name="TNotification">The type of the notification.</typeparam>
/// <param name="handlers">The handlers, in the order in which they run.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class SequentialNotificationChain<TNotification>(
    IReadOnlyList<INotificationHandler<TNotification>> handlers) : NotificationChain<TNotification>
    where TNotification : INotification
{
    /// <summary>Waits for a handler that did not complete immediately, and then runs the remaining handlers.</summary>
    /// <param name="running">The task of the handler that is running or has failed.</param>
    /// <param name="next">The index of the handler to run after it.</param>
    /// <param name="notification">The notification.</param>
    /// <param name="cancellationToken">Canceled when the handlers should stop.</param>
    /// <returns>A task that completes when all handlers have run.</returns>
    protected ValueTask ContinueAsync(
        ValueTask running, int next, TNotification notification, CancellationToken cancellationToken) =>
        SequentialPublisher.ContinueAsync(handlers, running, next, notification, cancellationToken);
}
