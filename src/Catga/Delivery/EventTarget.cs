using Catga.Dispatch;
using Catga.Execution;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Delivery;

/// <summary>One handler of one event. It has its own id for each message, and is sent like a command.</summary>
/// <param name="Name">The name of the event, <see cref="Separator"/>, and the name of the handler.</param>
/// <param name="Route">All of the event's handlers.</param>
/// <param name="Subscriptions">The handler, or several that must run together.</param>
internal sealed record EventTarget(string Name, BoundRoute Route, IReadOnlyList<NotificationSubscription> Subscriptions)
    : CommandTarget(
        Name, Route.MessageType, typeof(Unit), Subscriptions[0].Handler?.Type ?? Subscriptions[0].HandlerService)
{
    internal const char Separator = '#';

    /// <summary>This name and those of a group's handlers, which a later version may call separately.</summary>
    internal IReadOnlyList<string> Names { get; init; } = [Name];

    /// <summary>The current and the former names of the handlers, without that of the event.</summary>
    internal string[] HandlerNames { get; init; } = [];

    /// <summary>Whether the handler asks to get the event through a queue.</summary>
    internal bool IsBackground { get; init; }

    /// <summary>Whether the handler has its own scope. Otherwise, it shares one with other handlers.</summary>
    internal bool IsSeparate { get; init; }

    /// <summary>Whether the handlers are called by a publisher, which the application may have replaced.</summary>
    internal bool UsesPublisher { get; init; }

    /// <summary>The attribute that subscribes the handler to a bus; null if there is none.</summary>
    internal FromBusAttribute? FromBus { get; init; }

    /// <summary>Whether the handlers run together only because they may pass values to each other.</summary>
    internal bool IsCoupled { get; init; }

    /// <summary>Routes the delivery through the application's mediator decorator; null to bypass it.</summary>
    internal MediatorDecoratorInvoker? Decoration { get; init; }

    /// <summary>Whether the handler was seen to begin its own transaction, so that Catga begins none.</summary>
    internal bool BeginsTransaction { get; set; }

    internal override bool IsEvent => true;

    /// <summary>Calls the handlers in a scope, without a transaction or an outbox.</summary>
    internal ValueTask CallAsync(IServiceProvider scope, INotification message, CancellationToken cancellationToken) =>
        DecorateAsync(scope, message, HandleAsync, cancellationToken);

    internal override async ValueTask<CatgaResult<object?>> SendAsync(
        IServiceProvider scope, object command, CancellationToken cancellationToken)
    {
        CatgaResult<Unit> result = Unit.Value;
        await DecorateAsync(
            scope,
            (INotification)command,
            async (services, message, outer) => result = await services.GetRequiredService<EventHandlerPipeline>()
                .RunAsync(
                    Subscriptions[0], message, IsTransactional, token => HandleAsync(services, message, token), outer)
                .ConfigureAwait(false),
            cancellationToken).ConfigureAwait(false);
        return result.Error is { } error ? error : CatgaResult<object?>.Success(Unit.Value);
    }

    private async ValueTask HandleAsync(
        IServiceProvider scope, INotification message, CancellationToken cancellationToken)
    {
        if (UsesPublisher)
        {
            BoundRoute part = new(Type, Route.Route, ServiceLifetime.Scoped)
            {
                Subscriptions = Subscriptions, Whole = Route,
            };
            await ((NotificationChain)Route.Route.CreateChain(part, new IsolatingPublisher(scope)))
                .PublishUntypedAsync(message, cancellationToken).ConfigureAwait(false);
            return;
        }

        NotificationSubscription only = Subscriptions[0];
        foreach (object handler in Route.ResolveHandlers(only, scope))
            await only.HandleAsync(handler, message, cancellationToken).ConfigureAwait(false);
    }

    private ValueTask DecorateAsync(
        IServiceProvider scope,
        INotification message,
        Func<IServiceProvider, INotification, CancellationToken, ValueTask> deliver,
        CancellationToken cancellationToken) => Decoration is null
            ? deliver(scope, message, cancellationToken)
            : Decoration.PublishAsync(scope, message, deliver, cancellationToken);
}
