using Catga.Dispatch;
using Catga.Messaging;
using Catga.Starting;
using Microsoft.Extensions.Options;

namespace Catga.Delivering;

/// <summary>Names the options that decide between two releases, to the programs whose handlers they concern.</summary>
internal sealed class EventOptionsCheck(
    RouteCatalog catalog,
    MediatorRoot mediator,
    EventTargets events,
    IOptions<EventOptions> options,
    CoreDefaults defaults) : IStartCheck
{
    public ValueTask CheckAsync(StartReport report, CancellationToken cancellationToken)
    {
        if (!report.Has(PartKind.Broker) && catalog.Services.All(each => each.ServiceType != typeof(IMessageBus)))
            return default;

        EventTarget[] targets = [.. events.All];
        if (targets.Length > 0 && mediator.Decoration is not null && options.Value.UsesMediator is null)
        {
            (string does, string other) = report.IsStrict ? ("do not pass", "true") : ("pass", "false");
            report.Warn($"The events of the outbox and of buses {does} through the application's own IMediator. Set "
                + $"Catga:Events:UsesMediator to {other} to change that. Either value turns this warning off.");
        }

        if (!defaults.TrustsEventAttributes)
        {
            CheckRetries(report, targets);
            CheckAttributes(report, targets);
        }

        return default;
    }

    private void CheckRetries(StartReport report, EventTarget[] targets)
    {
        string[] coupled = [.. targets.Where(target => target.IsCoupled).Select(target => target.Type.Name)];
        if (coupled.Length > 0 && options.Value.RetriesAllHandlers is null)
        {
            report.Warn("The handlers of these events can pass values to each other, so a retry also calls those that "
                + $"have succeeded: {StartReport.List(coupled)}. If they are independent, set "
                + "Catga:Events:RetriesAllHandlers to false. Either value turns this warning off.");
        }

        string[] apart =
        [
            .. targets.Where(target => !target.IsSeparate).CountBy(target => target.Type)
                .Where(handlers => handlers.Value > 1).Select(handlers => handlers.Key.Name),
        ];
        if (apart.Length > 0 && options.Value.RetriesAllHandlers is null)
        {
            report.Warn("A retry of these events leaves out the handlers that have succeeded: "
                + $"{StartReport.List(apart)}. If one handler reads what another one writes, set "
                + "Catga:Events:RetriesAllHandlers to true. Either value turns this warning off.");
        }
    }

    private void CheckAttributes(StartReport report, EventTarget[] targets)
    {
        string[] mixed =
        [
            .. targets.Where(target => target.IsSeparate && !target.Subscriptions[0].TakesTurns)
                .Where(target => Attributes.Find<FromBusAttribute>(target.HandlerType) is null)
                .Select(target => target.HandlerType)
                .Intersect(catalog.Routes.OfType<HandlerRoute>().SelectMany(catalog.HandlersOf).Select(one => one.Type))
                .Select(handler => handler.Name),
        ];
        if (mixed.Length > 0 && options.Value.UsesAttributes is null)
        {
            report.Warn("[Transactional] and [UsesOutbox] on these classes also apply to the events that they handle: "
                + $"{StartReport.List(mixed)}. If they are meant only for the requests, set "
                + "Catga:Events:UsesAttributes to false. Either value turns this warning off.");
        }
    }
}
