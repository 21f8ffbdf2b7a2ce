using Catga.Dispatch;
using Catga.Messaging;
using Catga.Startup;

namespace Catga.Outbox;

/// <summary>Finds messages that would be enqueued, and then not reach their handlers.</summary>
internal sealed class UndeliverableMessageCheck(
    RouteCatalog catalog, MediatorRoot mediator, IEnumerable<MessageWithoutLocalHandler> registered,
    RelayRegistration relays, ExternalBus? bus = null) : IStartupCheck
{
    private bool DeliversInProcess =>
        catalog.Services.LastOrDefault(service => service is { IsKeyedService: false }
            && service.ServiceType == typeof(IMessageBus))
            ?.ImplementationType?.IsAssignableTo(typeof(IDeliversInProcess)) == true;

    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        ILookup<bool, ChainPart> senders = (
            from route in catalog.Routes.OfType<HandlerRoute>()
            from handler in catalog.HandlersOf(route)
            where handler.Needs.Contains(typeof(IOutbox))
            select (Handler: handler, HasOutbox: catalog.HasBehavior(route, typeof(OutboxBehavior<,>))))
            .ToLookup(sender => sender.HasOutbox, sender => sender.Handler);

        // One class can handle several requests, of which only some enqueue messages.
        string[] withoutOutbox = [.. senders[false].Select(Name).Except(senders[true].Select(Name))];
        if (withoutOutbox.Length > 0)
        {
            report.Add(
                WarningCode.MissingUsesOutbox,
                "These handlers inject IOutbox, but nothing stores their messages: "
                + $"{StartupReport.List(withoutOutbox)}. Add [UsesOutbox] to them.");
        }

        // Only running a task shows whether it is a relay. The stores report the messages that nothing publishes.
        if (senders[true].Any() && report.HasPart(ProcessPartKind.Store) && !report.HasPart(ProcessPartKind.Relay)
            && !relays.HasLeaderTask)
        {
            report.Add(
                WarningCode.MissingRelay,
                "Handlers add messages to the outbox, but this process has no registered relay. If a task of your "
                + "own publishes them, register it with AddOutboxProcessor<TTask>(). If nothing in any process does, "
                + "call AddOutboxRelay() where you register the services, or AddOutboxProcessor() in a cluster.");
        }

        if (relays.BuiltInCount > 1)
        {
            report.Add(
                WarningCode.TwoBuiltInRelays,
                "Two relays compete for the outbox. Remove AddOutboxProcessor(), because WithDatabase(), "
                + "AddOutboxRelay() and AddInMemoryOutbox() each include a relay.");
        }

        CheckTransactions(report);
        if (bus is not null)
            CheckOwnHandlers(report, bus);
        else if (report.HasPart(ProcessPartKind.Store) && report.HasPart(ProcessPartKind.Relay) && DeliversInProcess)
            CheckMissingHandlers(report);

        return default;
    }

    private static string Name(ChainPart handler) => TypeNames.Of(handler.Type);

    private void CheckTransactions(StartupReport report)
    {
        string[] handlers =
        [
            .. from route in catalog.Routes.OfType<HandlerRoute>()
               let handler = catalog.HandlersOf(route).First()
               where report.HasPart(ProcessPartKind.Store) && handler.Needs.Contains(typeof(IOutbox))
               where catalog.HasBehavior(route, typeof(OutboxBehavior<,>))
               where !catalog.HasBehavior(route, typeof(TransactionalBehavior<,>))
               where !handler.Type.IsDefined(typeof(NotTransactionalAttribute), inherit: false)
               select Name(handler),
        ];
        if (handlers.Length > 0)
        {
            report.Add(
                WarningCode.OutboxWithoutTransaction,
                $"These handlers store their messages separately from their changes: {StartupReport.List(handlers)}. "
                + "Add [Transactional] to them, or [NotTransactional] if this is intended.");
        }
    }

    private void CheckMissingHandlers(StartupReport report)
    {
        string[] events =
        [
            .. from type in catalog.EnqueuedMessages.Concat(registered.Select(message => message.Type))
               where !type.IsAbstract && mediator.FindNotification(type).Subscriptions.Count == 0
               select TypeNames.Of(type),
        ];
        if (events.Length > 0)
        {
            report.Add(
                WarningCode.EventWithoutHandler,
                $"This process has no handlers for these events: {StartupReport.List(events)}. When it publishes the "
                + "outbox, it discards them, "
                + (report.HasPart(ProcessPartKind.Jobs)
                    ? "unless a process with a handler has already started. Start that process first."
                    : "including those of other processes. Register all handlers in each process, or add a broker."));
        }
    }

    private void CheckOwnHandlers(StartupReport report, ExternalBus external)
    {
        string[] events =
        [
            .. from type in catalog.EnqueuedMessages
               where !type.IsAbstract && !type.IsDefined(typeof(FromBusAttribute), inherit: false)
               where mediator.FindNotification(type).Subscriptions
                   .Any(subscription => subscription.Handler?.Find<FromBusAttribute>() is null)
               select TypeNames.Of(type),
        ];
        if (events.Length > 0)
        {
            report.Add(
                WarningCode.MissingFromBus,
                $"The outbox sends these events to {external.Name}, so their handlers in this service do not receive "
                + $"them: {StartupReport.List(events)}. Add [FromBus] to the events.");
        }
    }
}
