using Catga.Cluster;
using Catga.Dispatch;
using Catga.KeyedLocks;
using Catga.Messaging;
using Catga.Outbox;
using Catga.Startup;

namespace Catga.Delivery;

/// <summary>Reports handler attributes that would not take effect.</summary>
internal sealed class DeliveryAttributeCheck(
    RouteCatalog catalog, EventTargetResolver events, IMessageRegistry registry) : IStartupCheck
{
    private static readonly Type[] ForEvents =
    [
        typeof(TransactionalAttribute), typeof(OneAtATimeAttribute), typeof(UsesOutboxAttribute),
        typeof(ForwardToLeaderAttribute), typeof(LeaderOnlyAttribute),
    ];

    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        foreach (Route route in catalog.Routes)
        {
            foreach (ChainPart handler in catalog.HandlersOf(route))
            {
                if (handler.Find<OneAtATimeAttribute>() is not null)
                    CheckKeyLock(report, route, handler);
            }
        }

        CheckNames(report);
        try
        {
            CheckAttributes(report);
        }
        catch (Exception failure) when (failure is FileNotFoundException or TypeLoadException)
        {
            // HandlerRequirementCheck has already reported the missing assembly.
        }

        return default;
    }

    private void CheckKeyLock(StartupReport report, Route route, ChainPart handler)
    {
        if (!events.HasTransactions || handler.Find<NotTransactionalAttribute>() is not null)
        {
            report.Refuse($"{handler.Type.Name} has [OneAtATime], which requires a transaction. "
                + (events.HasTransactions
                    ? "Remove [NotTransactional]."
                    : $"Call {RequiresRegistrationAttribute.AnyStore}."));
        }
        else if (route is HandlerRoute request && !(catalog.HasBehavior(request, typeof(OneAtATimeBehavior<,>))
            && catalog.HasBehavior(request, typeof(TransactionalBehavior<,>))))
        {
            report.Refuse($"{handler.Type.Name} has [OneAtATime], but was registered manually. Add "
                + "OneAtATimeBehavior and TransactionalBehavior to it, with the orders from BehaviorOrder.");
        }

        try
        {
            if (LockKeyReader.Of(handler, route.MessageType).HasNoText)
            {
                report.Add(
                    WarningCode.KeyWithoutText,
                    $"The [OneAtATime] key of {TypeNames.Of(handler.Type)} has no ToString() override, so all of its "
                    + "messages wait for each other. Make the key type a record, or use another property.");
            }
        }
        catch (InvalidOperationException missing)
        {
            report.Refuse(missing.Message);
        }
    }

    private void CheckNames(StartupReport report)
    {
        foreach (string name in registry.Names)
        {
            if (!registry.TryGetType(name, out Type? type) || !type.IsAssignableTo(typeof(INotification)))
                continue;

            foreach (EventTarget[] same in events.Of(type).GroupBy(target => target.Name, StringComparer.Ordinal)
                .Select(group => group.ToArray()).Where(group => group.Length > 1))
            {
                report.Refuse(
                    $"Several handlers of {type.Name} have the same name, so only one of them would run: "
                    + $"{StartupReport.List(same.Select(target => target.HandlerType.ToString()))}. Give each handler "
                    + "a unique [HandlerName].");
            }
        }
    }

    private void CheckAttributes(StartupReport report)
    {
        HashSet<Type> ofRequests =
            [.. catalog.Routes.OfType<HandlerRoute>().SelectMany(catalog.HandlersOf).Select(each => each.Type)];
        string[] unused =
        [
            .. from handler in catalog.Routes.OfType<NotificationRoute>().SelectMany(catalog.HandlersOf)
               where !ofRequests.Contains(handler.Type)
               from attribute in handler.Type.GetCustomAttributesData().Select(each => each.AttributeType)
               where attribute.IsDefined(typeof(PipelineBehaviorAttribute), inherit: false)
               where !ForEvents.Contains(attribute)
                   || (attribute == typeof(TransactionalAttribute) && !events.HasTransactions)
               select $"{attribute.Name} on {TypeNames.Of(handler.Type)}",
        ];
        if (unused.Length > 0)
        {
            report.Add(
                WarningCode.RequestAttributeOnEventHandler,
                $"These attributes have no effect on event handlers: {StartupReport.List(unused)}. A failed delivery "
                + "is retried without them, and takes effect once if you use a store and [Transactional].");
        }
    }
}
