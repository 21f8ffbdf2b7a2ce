using Catga.Dispatch;
using Catga.Messaging;
using Catga.Startup;
using Microsoft.Extensions.Options;

namespace Catga.Delivery;

/// <summary>Warns about unset event options that differ between releases, if they affect a handler.</summary>
internal sealed class EventOptionsCheck(
    RouteCatalog catalog,
    MediatorRoot mediator,
    EventTargetResolver events,
    IOptions<EventOptions> options,
    CoreDefaults defaults) : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (!report.HasPart(ProcessPartKind.Broker)
            && catalog.Services.All(each => each.ServiceType != typeof(IMessageBus)))
            return default;

        EventTarget[] targets = [.. events.All];
        if (targets.Length > 0 && mediator.Decoration is not null && options.Value.UsesMediator is null)
        {
            (string does, string other) = report.IsStrict ? ("do not pass", "true") : ("pass", "false");
            report.Warn(
                WarningCode.DecoratedMediator,
                $"Events from the outbox and from buses {does} through the application's own IMediator. To change "
                + $"this, set Catga:Events:UsesMediator to {other}. Either value turns off this warning.");
        }

        if (!defaults.TrustsEventAttributes)
        {
            CheckRetries(report, targets);
            CheckAttributes(report, targets);
        }

        return default;
    }

    private void CheckRetries(StartupReport report, EventTarget[] targets)
    {
        string[] coupled = [.. targets.Where(target => target.IsCoupled).Select(target => TypeNames.Of(target.Type))];
        if (coupled.Length > 0 && options.Value.RetriesAllHandlers is null)
        {
            report.Warn(
                WarningCode.RetryCallsAllHandlers,
                "The handlers of these events can pass values to each other, so a retry also calls the handlers that "
                + $"already succeeded: {StartupReport.List(coupled)}. If they are independent, set "
                + "Catga:Events:RetriesAllHandlers to false. Either value turns off this warning.");
        }

        string[] apart =
        [
            .. targets.Where(target => !target.IsSeparate).CountBy(target => target.Type)
                .Where(handlers => handlers.Value > 1).Select(handlers => TypeNames.Of(handlers.Key)),
        ];
        if (apart.Length > 0 && options.Value.RetriesAllHandlers is null)
        {
            report.Warn(
                WarningCode.RetrySkipsHandlers,
                $"A retry of these events skips the handlers that already succeeded: {StartupReport.List(apart)}. If "
                + "one handler reads what another writes, set Catga:Events:RetriesAllHandlers to true. Either value "
                + "turns off this warning.");
        }
    }

    private void CheckAttributes(StartupReport report, EventTarget[] targets)
    {
        string[] mixed =
        [
            .. targets.Where(target => target.IsSeparate && !target.Subscriptions[0].NeedsKeyLock)
                .Where(target => AttributeReader.Find<FromBusAttribute>(target.HandlerType) is null)
                .Select(target => target.HandlerType)
                .Intersect(catalog.Routes.OfType<HandlerRoute>().SelectMany(catalog.HandlersOf).Select(one => one.Type))
                .Select(TypeNames.Of),
        ];
        if (mixed.Length > 0 && options.Value.UsesAttributes is null)
        {
            report.Warn(
                WarningCode.AttributesApplyToEvents,
                "[Transactional] and [UsesOutbox] on these classes also apply to the events that they handle: "
                + $"{StartupReport.List(mixed)}. If the attributes are intended only for requests, set "
                + "Catga:Events:UsesAttributes to false. Either value turns off this warning.");
        }
    }
}
