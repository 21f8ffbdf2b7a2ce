using System.ComponentModel;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Dispatch;

/// <summary>One handler class that handles one notification type.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class NotificationSubscription
{
    private bool? _needsKeyLock;

    private protected NotificationSubscription(Type notificationType, ChainPart? handler, int order)
    {
        NotificationType = notificationType;
        Handler = handler;
        Order = order;
    }

    /// <summary>The type that the handler accepts: the notification itself, or one of its base types.</summary>
    public Type NotificationType { get; }

    /// <summary>
    /// The handler class; null if the subscription represents the handlers that the application registered under the
    /// handler interface.
    /// </summary>
    public ChainPart? Handler { get; }

    /// <summary>Handlers with a lower order run earlier.</summary>
    public int Order { get; }

    /// <summary>The position among all registrations. Handlers that only the container knows come last.</summary>
    internal int Sequence { get; set; } = int.MaxValue;

    /// <summary>Whether the handler has <see cref="OneAtATimeAttribute"/>.</summary>
    internal bool NeedsKeyLock => _needsKeyLock ??= Handler?.Find<OneAtATimeAttribute>() is not null;

    /// <summary>The service type under which the application can register its own handlers.</summary>
    internal abstract Type HandlerService { get; }

    internal abstract IEnumerable<object> Resolve(IServiceProvider services);

    /// <summary>Calls a handler of a base type with a notification of a derived type.</summary>
    internal abstract ValueTask HandleAsync(
        object handler, INotification notification, CancellationToken cancellationToken);
}

/// <summary>One handler class that handles <typeparamref name="TNotification"/>.</summary>
/// <typeparam name="TNotification">The type of the notification.</typeparam>
/// <param name="handler">
/// The class of the handler; null for the handlers that are registered under the handler interface.
/// </param>
/// <param name="order">Handlers with a lower order run earlier.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class NotificationSubscription<TNotification>(ChainPart? handler, int order)
    : NotificationSubscription(typeof(TNotification), handler, order)
    where TNotification : INotification
{
    internal override Type HandlerService => typeof(INotificationHandler<TNotification>);

    internal override IEnumerable<object> Resolve(IServiceProvider services) =>
        Handler is null
            ? services.GetServices<INotificationHandler<TNotification>>()
            : [services.GetRequiredService(Handler.Type)];

    internal override ValueTask HandleAsync(
        object handler, INotification notification, CancellationToken cancellationToken) =>
        ((INotificationHandler<TNotification>)handler).HandleAsync((TNotification)notification, cancellationToken);
}
