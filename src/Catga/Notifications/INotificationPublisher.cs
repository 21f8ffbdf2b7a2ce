namespace Catga;

/// <summary>
/// Decides how the handlers of one notification run: for example sequentially, in parallel, or until one fails.
/// </summary>
/// <remarks>
/// Choose a publisher with <c>AddNotificationPublisher</c>. The default is <see cref="SequentialPublisher"/>. The
/// library also contains <see cref="ParallelPublisher"/> and <see cref="StopAtFirstFailurePublisher"/>.
/// </remarks>
public interface INotificationPublisher
{
    /// <summary>Runs the handlers of one notification.</summary>
    /// <typeparam name="TNotification">The type of the notification.</typeparam>
    /// <param name="handlers">The handlers, in the order in which they should run. There is at least one.</param>
    /// <param name="notification">The notification.</param>
    /// <param name="cancellationToken">Canceled when the handlers should stop.</param>
    /// <returns>A task that completes when the handlers have run.</returns>
    ValueTask PublishAsync<TNotification>(
        IReadOnlyList<INotificationHandler<TNotification>> handlers,
        TNotification notification,
        CancellationToken cancellationToken)
        where TNotification : INotification;
}
