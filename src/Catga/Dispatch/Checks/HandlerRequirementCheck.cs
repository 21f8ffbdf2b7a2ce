using System.Reflection;
using Catga.Startup;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.Dispatch;

/// <summary>Compares what the handlers need with what the application has registered.</summary>
/// <remarks>
/// With individual calls, a missing registration is advice, because a program may reference handlers that it never
/// uses, or leave its jobs to another process. The first use throws.
/// </remarks>
internal sealed class HandlerRequirementCheck(
    RouteCatalog catalog, IServiceProviderIsService? registered = null, IHostEnvironment? environment = null)
    : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        if (report.Call is not null && !catalog.HasModules)
            report.Refuse("The service has no handlers. Call AddCatga() where you register the services.");

        try
        {
            CheckCalls(report);
            CheckManualHandlers(report);
            CheckMessagesFromBus(report);
            CheckIds(report);
            CheckUsers(report);
        }
        catch (Exception failure) when (failure is FileNotFoundException or TypeLoadException)
        {
            // The application can run without the assembly of an attribute, as long as nothing reads that attribute.
            report.Add(WarningCode.HandlersNotChecked, $"Catga cannot check all handlers. {failure.Message}");
        }

        return default;
    }

    /// <summary>Lists the services that the handlers of a catalog need, and the calls that register them.</summary>
    internal static IEnumerable<HandlerRequirement> FindNeeds(RouteCatalog catalog)
    {
        Dictionary<Type, RequiresRegistrationAttribute?> known = [];
        foreach (Route route in catalog.Routes)
        {
            BehaviorPart[] behaviors = route is HandlerRoute request ? catalog.BehaviorsOf(request) : [];
            foreach (ChainPart handler in catalog.HandlersOf(route))
            {
                IEnumerable<Type> used =
                [
                    .. behaviors.Select(behavior => behavior.Type).Where(type => type.IsGenericType)
                        .Select(type => type.GetGenericTypeDefinition()),
                    .. handler.Type.GetCustomAttributesData().Select(attribute => attribute.AttributeType),
                    .. handler.Needs,
                ];
                foreach (Type type in used)
                {
                    if (!known.TryGetValue(type, out RequiresRegistrationAttribute? needs))
                        known[type] = needs = type.GetCustomAttribute<RequiresRegistrationAttribute>(inherit: false);

                    if (needs is not null)
                        yield return new(handler.Type, type, needs);
                }
            }
        }
    }

    private void CheckCalls(StartupReport report)
    {
        foreach (IGrouping<string, HandlerRequirement> missing in FindNeeds(catalog)
            .Where(need => registered?.IsService(need.Call.Service) == false)
            .GroupBy(need => need.Call.Call, StringComparer.Ordinal))
        {
            HandlerRequirement first = missing.First();
            string call = report.Call is not null && missing.Key == RequiresRegistrationAttribute.Cluster
                ? "UseLeader()"
                : missing.Key;
            string[] others =
                [.. missing.Where(need => need.Handler != first.Handler).Select(need => TypeNames.Of(need.Handler))];
            string text = $"{first.Handler} uses {first.Name}, but the application does not call {call}. Add this call "
                + "where you register the services."
                + (others.Length == 0 ? "" : $" Other handlers need it too: {StartupReport.List(others)}.");
            if (report.Call is not null
                || (environment?.IsDevelopment() == true && missing.Any(need => need.Call.StopsDevelopment)))
            {
                report.Refuse(WarningFilter.Format(WarningCode.MissingRegistration, text));
            }
            else
            {
                report.Add(WarningCode.MissingRegistration, text);
            }
        }
    }

    // Only the generator turns attributes into behaviors. A behavior need not fit every request of a handler.
    private void CheckManualHandlers(StartupReport report)
    {
        foreach (IGrouping<Type, HandlerRoute> handler in catalog.Routes.OfType<HandlerRoute>()
            .Where(route => !route.IsInternal && catalog.HandlerByHand(route.MessageType) is not null)
            .GroupBy(route => catalog.HandlerByHand(route.MessageType)!.Type))
        {
            string[] missing =
            [
                .. from source in handler.Key.GetCustomAttributesData().Select(each => each.AttributeType)
                       .Prepend(handler.Key)
                   from declared in source.GetCustomAttributes<PipelineBehaviorAttribute>(inherit: false)
                   where !handler.SelectMany(route => catalog.BehaviorsOf(route))
                       .Any(part => part.Type == declared.BehaviorType || part.Is(declared.BehaviorType))
                   select FormattableString.Invariant(
                       $"{declared.BehaviorType.Name.Split('`')[0]} (order {declared.Order})"),
            ];
            if (missing.Length > 0)
            {
                report.Add(
                    WarningCode.IgnoredBehavior,
                    $"{handler.Key} is registered manually, so the behaviors that its attributes declare do not run: "
                    + $"{string.Join(", ", missing.Distinct())}. Add them with AddPipelineBehavior<TRequest, "
                    + "TResponse, TBehavior>(order), or with AddStreamPipelineBehavior for a stream. Alternatively, "
                    + "let the generator register the handler.");
            }
        }
    }

    // A service can have a broker in one environment, and none in another.
    private void CheckMessagesFromBus(StartupReport report)
    {
        string[] messages =
        [
            .. catalog.Routes
                .Where(route => catalog.HandlersOf(route).Any(handler => handler.Find<FromBusAttribute>() is not null
                    || route.MessageType.IsDefined(typeof(FromBusAttribute), inherit: false)))
                .Where(route => !catalog.EnqueuedMessages.Contains(route.MessageType))
                .Select(route => TypeNames.Of(route.MessageType)),
        ];
        if (messages.Length > 0 && !report.HasPart(ProcessPartKind.Broker))
        {
            report.Add(
                WarningCode.MissingBus,
                $"These messages have [FromBus], but no bus delivers them: {StartupReport.List(messages)}. Call "
                + $"{(report.Call is null ? "AddRabbitMq()" : "UseRabbitMq()")} where you register the services.");
        }
    }

    private void CheckIds(StartupReport report)
    {
        if (!IsRegistered("Catga.Inbox.IInboxStore"))
            return;

        // The leader or the owner recognizes the duplicates of forwarded commands.
        string[] commands =
        [
            .. from route in catalog.Routes.OfType<HandlerRoute>()
               where route is { IsInternal: false, IsCommand: true }
               where route.MessageType.IsAssignableTo(typeof(IIdentified))
               where !IsHandledOnce(route) && !catalog.IsForwarded(route)
               where catalog.HandlersOf(route).First().Find<NotHandledOnceAttribute>() is null
               select TypeNames.Of(route.MessageType),
        ];
        if (commands.Length > 0)
        {
            report.Add(
                WarningCode.MissingHandledOnce,
                $"These commands have an ID, but a duplicate runs their handler again: {StartupReport.List(commands)}. "
                + "Add [HandledOnce] to their handlers, or [NotHandledOnce] if this is intended or your own code "
                + "detects duplicates.");
        }
    }

    private bool IsHandledOnce(HandlerRoute route) =>
        Array.Exists(catalog.BehaviorsOf(route), part => part.Is("Catga.Inbox.InboxBehavior`2"));

    private void CheckUsers(StartupReport report)
    {
        bool comparesContents = IsRegistered("Catga.Inbox.IInboxKeys");
        foreach (HandlerRoute route in catalog.Routes.OfType<HandlerRoute>().Where(route => !route.IsInternal))
        {
            bool travels = catalog.IsForwarded(route)
                || catalog.HandlersOf(route).First().Type
                    .CustomAttributes.Any(each => each.AttributeType.FullName == "Catga.Jobs.BackgroundAttribute");
            if (travels && UnserializedMemberDetector.DescribeLost(route.MessageType) is { } lost)
                report.Add(WarningCode.MemberLost, lost);
            if ((travels || (comparesContents && IsHandledOnce(route)))
                && UnserializedMemberDetector.DescribeUnwritable(route.MessageType) is { } unwritable)
            {
                report.Add(WarningCode.PrincipalMember, unwritable);
            }
        }
    }

    // Compares names, because the inbox depends on this namespace and a type reference would create a cycle.
    private bool IsRegistered(string service) => catalog.Services.Any(each => each.ServiceType.FullName == service);
}

/// <summary>A behavior, attribute or service that a handler uses, and that needs a registration call.</summary>
internal sealed record HandlerRequirement(Type Handler, Type Used, RequiresRegistrationAttribute Call)
{
    /// <summary>The name as it appears in code, such as <c>[Transactional]</c> or <c>IOutbox</c>.</summary>
    internal string Name => Used.Name.Split('`')[0] switch
    {
        "InboxBehavior" => "[HandledOnce]",
        "OutboxBehavior" => "[UsesOutbox]",
        var name when name.EndsWith("Behavior", StringComparison.Ordinal) => $"[{name[..^"Behavior".Length]}]",
        var name when name.EndsWith("Attribute", StringComparison.Ordinal) => $"[{name[..^"Attribute".Length]}]",
        var name => name,
    };
}
