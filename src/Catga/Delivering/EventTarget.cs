using Catga.Cluster.Commands;
using Catga.Dispatch;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Delivering;

/// <summary>One handler of one event. It has its own id for each message, and is sent like a command.</summary>
/// <param name="Name">The name of the event, <see cref="Separator"/>, and the name of the handler.</param>
/// <param name="Route">All handlers of the event.</param>
/// <param name="Subscriptions">The handler, or several that must run together.</param>
internal sealed record EventTarget(string Name, BoundRoute Route, IReadOnlyList<NotificationSubscription> Subscriptions)
    : CommandTarget(
        Name, Route.MessageType, typeof(Unit), Subscriptions[0].Handler?.Type ?? Subscriptions[0].HandlerService)
{
    internal const char Separator = '#';

    /// <summary>Whether the handler has a scope of its own. Otherwise, it shares one with its neighbours.</summary>
    internal bool IsSeparate { get; init; }

    /// <summary>Whether the handlers are called by a publisher, which the application may have replaced.</summary>
    internal bool UsesPublisher { get; init; }

    /// <summary>Says how the handler gets the event from a bus; null if it does not.</summary>
    internal FromBusAttribute? FromBus { get; init; }

    internal override bool IsEvent => true;

    /// <summary>Calls the handlers in a scope, and does nothing else.</summary>
    internal async ValueTask CallAsync(
        IServiceProvider scope, INotification message, CancellationToken cancellationToken)
    {
        if (UsesPublisher)
        {
            BoundRoute part = new(Type, Route.Route, ServiceLifetime.Scoped)
            {
                Subscriptions = Subscriptions, Whole = Route,
            };
            await ((NotificationChain)Route.Route.CreateChain(part, scope))
                .PublishUntypedAsync(message, cancellationToken).ConfigureAwait(false);
            return;
        }

        NotificationSubscription only = Subscriptions[0];
        foreach (object handler in only.Resolve(scope))
        {
            if (only.Handler is not null || !Route.HasHandler(handler.GetType()))
                await only.HandleAsync(handler, message, cancellationToken).ConfigureAwait(false);
        }
    }

    internal override async ValueTask<CatgaResult<object?>> SendAsync(
        IServiceProvider scope, object command, CancellationToken cancellationToken)
    {
        var message = (INotification)command;
        CatgaResult<Unit> result = await scope.GetRequiredService<HandlerSteps>().RunAsync(
            Subscriptions[0], message, IsTransactional, token => CallAsync(scope, message, token), cancellationToken)
            .ConfigureAwait(false);
        return result.Error is { } error ? error : CatgaResult<object?>.Success(Unit.Value);
    }
}
