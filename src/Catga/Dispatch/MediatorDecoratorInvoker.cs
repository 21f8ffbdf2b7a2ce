using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>Routes the delivery of an event through the application's decorator of <see cref="IMediator"/>.</summary>
/// <remarks>
/// A delivery is for some of the handlers, and can have a transaction. So when the decorator passes the event on, the
/// mediator continues the delivery instead of calling all handlers.
/// </remarks>
internal sealed class MediatorDecoratorInvoker(MediatorRoot root)
{
    private readonly AsyncLocal<Delivery?> _delivery = new();

    /// <summary>Publishes an event with the decorator of a scope.</summary>
    /// <param name="scope">The scope of the delivery.</param>
    /// <param name="message">The event.</param>
    /// <param name="deliver">Calls the handlers in the scope that the decorator has chosen.</param>
    /// <param name="cancellationToken">Cancelled when the handlers should stop.</param>
    internal async ValueTask PublishAsync(
        IServiceProvider scope,
        INotification message,
        Func<IServiceProvider, INotification, CancellationToken, ValueTask> deliver,
        CancellationToken cancellationToken)
    {
        _delivery.Value = new(message.GetType(), scope, deliver);
        await scope.GetRequiredService<IMediator>().PublishAsync(message, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Creates a chain that continues a delivery, and leaves other publications to the usual chain.</summary>
    internal Chain CreateChain<TNotification>(IServiceProvider services, Func<Chain> createUsual)
        where TNotification : INotification => new DecoratedChain<TNotification>(this, services, createUsual);

    private async ValueTask ContinueAsync(
        Delivery delivery, IServiceProvider services, INotification message, CancellationToken cancellationToken)
    {
        // Notifications that the handlers publish are not part of this delivery.
        _delivery.Value = null;
        await delivery.Deliver(root.IsRootProvider(services) ? delivery.Scope : services, message, cancellationToken)
            .ConfigureAwait(false);
    }

    private sealed record Delivery(
        Type Type, IServiceProvider Scope, Func<IServiceProvider, INotification, CancellationToken, ValueTask> Deliver);

    private sealed class DecoratedChain<TNotification>(
        MediatorDecoratorInvoker owner, IServiceProvider services, Func<Chain> createUsual)
        : NotificationChain<TNotification>
        where TNotification : INotification
    {
        private NotificationChain<TNotification>? _usual;

        public override ValueTask PublishAsync(TNotification notification, CancellationToken cancellationToken) =>
            owner._delivery.Value is { } delivery && delivery.Type == notification.GetType()
                ? owner.ContinueAsync(delivery, services, notification, cancellationToken)
                : (_usual ??= (NotificationChain<TNotification>)createUsual())
                    .PublishAsync(notification, cancellationToken);
    }
}
