namespace Catga;

/// <summary>Publishes notifications to their handlers.</summary>
public interface IPublisher
{
    /// <summary>
    /// Calls every handler of the notification's type, of its base types and of its interfaces. Each handler class is
    /// called once.
    /// </summary>
    /// <remarks>
    /// By default, all handlers run sequentially, and the exceptions that they throw are collected. An
    /// <see cref="INotificationPublisher"/> can change this.
    /// </remarks>
    /// <typeparam name="TNotification">
    /// The type of the notification. The compiler infers it. A base type or an interface also works.
    /// </typeparam>
    /// <param name="notification">The notification.</param>
    /// <param name="cancellationToken">Cancel this token when the handlers should stop.</param>
    /// <returns>A task that completes when all handlers have run.</returns>
    /// <exception cref="AggregateException">
    /// One or more handlers failed. The exception contains what each of them threw.
    /// </exception>
    ValueTask PublishAsync<TNotification>(TNotification notification, CancellationToken cancellationToken = default)
        where TNotification : INotification;
}
