namespace Catga;

/// <summary>
/// Runs all handlers sequentially and collects the exceptions that they throw. This is the default publisher.
/// </summary>
/// <remarks>
/// If the caller cancels and a handler stops as a result, the remaining handlers do not start. The caller then receives
/// an <see cref="OperationCanceledException"/>, unless an earlier handler failed. If no handler checks the token, all
/// of them run.
/// </remarks>
public sealed class SequentialPublisher : INotificationPublisher
{
    /// <inheritdoc/>
    public ValueTask PublishAsync<TNotification>(
        IReadOnlyList<INotificationHandler<TNotification>> handlers,
        TNotification notification,
        CancellationToken cancellationToken)
        where TNotification : INotification
    {
        ArgumentNullException.ThrowIfNull(handlers);
        for (int index = 0; index < handlers.Count; index++)
        {
            ValueTask running = NotificationHandlerInvoker.Run(handlers[index], notification, cancellationToken);
            if (!running.IsCompletedSuccessfully)
                return ContinueAsync(handlers, running, index + 1, notification, cancellationToken);

            running.GetAwaiter().GetResult();
        }

        return default;
    }

    internal static async ValueTask ContinueAsync<TNotification>(
        IReadOnlyList<INotificationHandler<TNotification>> handlers,
        ValueTask running,
        int next,
        TNotification notification,
        CancellationToken cancellationToken)
        where TNotification : INotification
    {
        List<Exception>? failures = null;
        while (true)
        {
            try
            {
                await running.ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (failures is null && cancellationToken.IsCancellationRequested)
            {
                throw;
            }
            catch (Exception failure)
            {
                (failures ??= []).Add(failure);
                if (failure is OperationCanceledException && cancellationToken.IsCancellationRequested)
                    break;
            }

            if (next == handlers.Count)
                break;
            running = NotificationHandlerInvoker.Run(handlers[next++], notification, cancellationToken);
        }

        if (failures is not null)
            throw new AggregateException(failures);
    }
}
