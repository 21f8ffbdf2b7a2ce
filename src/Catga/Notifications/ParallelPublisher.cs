using System.Runtime.ExceptionServices;

namespace Catga;

/// <summary>
/// Starts all handlers in order without waiting between them. Then it waits for all of them and collects the exceptions
/// that they throw.
/// </summary>
/// <remarks>
/// The handlers run concurrently only while they await; the publisher starts no threads. All handlers share one scope.
/// Do not use this publisher with scoped services that do not support concurrent use, such as a DbContext.
/// </remarks>
public sealed class ParallelPublisher : INotificationPublisher
{
    /// <inheritdoc/>
    public async ValueTask PublishAsync<TNotification>(
        IReadOnlyList<INotificationHandler<TNotification>> handlers,
        TNotification notification,
        CancellationToken cancellationToken)
        where TNotification : INotification
    {
        ArgumentNullException.ThrowIfNull(handlers);
        ValueTask[] running =
            [.. handlers.Select(handler => NotificationHandlerInvoker.Run(handler, notification, cancellationToken))];

        List<Exception>? failures = null;
        foreach (ValueTask each in running)
        {
            try
            {
                await each.ConfigureAwait(false);
            }
            catch (Exception failure)
            {
                (failures ??= []).Add(failure);
            }
        }

        if (failures is null)
            return;
        bool isCancelled = cancellationToken.IsCancellationRequested;
        if (isCancelled && failures.TrueForAll(failure => failure is OperationCanceledException))
            ExceptionDispatchInfo.Throw(failures[0]);
        throw new AggregateException(failures);
    }
}
