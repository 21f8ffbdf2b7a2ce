using Catga.Messaging;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Delivery;

/// <summary>Keeps handlers that share a scope from saving the changes that a failed handler left behind.</summary>
/// <remarks>It replaces only the default publisher, because a custom one may depend on the handler types.</remarks>
internal sealed class IsolatingPublisher(IServiceProvider scope) : IServiceProvider, INotificationPublisher
{
    public object? GetService(Type serviceType) =>
        scope.GetService(serviceType) is var service && service is SequentialPublisher ? this : service;

    public ValueTask PublishAsync<TNotification>(
        IReadOnlyList<INotificationHandler<TNotification>> handlers,
        TNotification notification,
        CancellationToken cancellationToken)
        where TNotification : INotification => new SequentialPublisher().PublishAsync(
        scope.GetService<IUnsavedChanges>() is { } changes
            ? [.. handlers.Select(handler => new Isolated<TNotification>(handler, changes))]
            : handlers,
        notification,
        cancellationToken);

    private sealed class Isolated<TNotification>(INotificationHandler<TNotification> handler, IUnsavedChanges changes)
        : INotificationHandler<TNotification>
        where TNotification : INotification
    {
        public ValueTask HandleAsync(TNotification notification, CancellationToken cancellationToken) =>
            AwaitAsync(
                changes.PrepareDiscard(), NotificationHandlerInvoker.Run(handler, notification, cancellationToken));

        private static async ValueTask AwaitAsync(Action discard, ValueTask running)
        {
            try
            {
                await running.ConfigureAwait(false);
            }
            catch
            {
                discard();
                throw;
            }
        }
    }
}
