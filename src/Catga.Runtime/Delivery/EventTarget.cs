using Catga.Dispatch;
using Catga.Execution;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Delivery;

/// <summary>One handler of one event. It has its own id for each message, and is sent like a command.</summary>
/// <param name="Name">The name of the event, <see cref="Separator"/>, and the name of the handler.</param>
/// <param name="Route">All of the event's handlers.</param>
/// <param name="Subscription">The handler.</param>
internal sealed record EventTarget(string Name, BoundRoute Route, NotificationSubscription Subscription)
    : CommandTarget(Name, Route.MessageType, typeof(Unit), Subscription.Handler?.Type ?? Subscription.HandlerService)
{
    internal const char Separator = '#';

    /// <summary>The current and the former names of the handler, without that of the event.</summary>
    internal string[] HandlerNames { get; init; } = [];

    /// <summary>Whether the handler asks to get the event through a queue.</summary>
    internal bool IsBackground { get; init; }

    /// <summary>The attribute that subscribes the handler to a bus; null if there is none.</summary>
    internal FromBusAttribute? FromBus { get; init; }

    internal override bool IsEvent => true;

    internal override async ValueTask<CatgaResult<object?>> SendAsync(
        IServiceProvider scope, object command, CancellationToken cancellationToken)
    {
        var message = (INotification)command;
        CatgaResult<Unit> result = await scope.GetRequiredService<EventHandlerPipeline>()
            .RunAsync(Subscription, message, IsTransactional, token =>
                HandleAsync(scope, message, token), cancellationToken)
            .ConfigureAwait(false);
        return result.Error is { } error ? error : CatgaResult<object?>.Success(Unit.Value);
    }

    private async ValueTask HandleAsync(
        IServiceProvider scope, INotification message, CancellationToken cancellationToken)
    {
        foreach (object handler in Route.ResolveHandlers(Subscription, scope))
            await Subscription.HandleAsync(handler, message, cancellationToken).ConfigureAwait(false);
    }
}
