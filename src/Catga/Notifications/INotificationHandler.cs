namespace Catga;

/// <summary>Handles a notification. A notification can have any number of handlers, in any project.</summary>
/// <remarks>
/// A handler of a base class or an interface also receives the notifications that derive from it. If one class handles
/// both a notification and its base type, only the method with the most specific type is called.
/// </remarks>
/// <typeparam name="TNotification">
/// The type of the notification, one of its base classes, or an interface that it implements.
/// </typeparam>
public interface INotificationHandler<TNotification>
    where TNotification : INotification
{
    /// <summary>Handles one notification.</summary>
    /// <param name="notification">The notification; never null.</param>
    /// <param name="cancellationToken">Canceled when the publisher stops waiting.</param>
    /// <returns>A task that completes when the notification is handled.</returns>
    ValueTask HandleAsync(TNotification notification, CancellationToken cancellationToken);
}
