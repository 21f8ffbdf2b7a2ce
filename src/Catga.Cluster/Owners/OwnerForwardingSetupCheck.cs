using Catga.Cluster.Engines;
using Catga.Dispatch;
using Catga.Execution;
using Catga.Inbox;
using Catga.Startup;

namespace Catga.Cluster.Owners;

/// <summary>Fails startup if commands could not reach their owners, or could not run there.</summary>
internal sealed class OwnerForwardingSetupCheck(
    RouteCatalog catalog,
    ForwardToOwnerAttributeReader attributes,
    IClusterEngine engine,
    IOptions<RaftClusterConfiguration> cluster,
    OnlyLeaderWrites? onlyLeaderWrites = null)
    : IStartupCheck
{
    public ValueTask CheckAsync(StartupReport report, CancellationToken cancellationToken)
    {
        HandlerRoute[] routes = [.. ForwardToOwnerAttributeReader.FindRoutes(catalog)];
        if (routes.Length > 0 && engine.FencingRefusal is { } reason)
            report.Refuse($"[ForwardToOwner] needs locks, but this cluster cannot grant them. {reason}");

        foreach (HandlerRoute route in routes)
        {
            try
            {
                foreach (string mistake in FindMistakes(route, attributes.Read(route), report.Call is not null))
                    report.Refuse($"{route.Handler.Type.Name} has [ForwardToOwner], but {mistake}");
            }
            catch (InvalidOperationException mistake)
            {
                report.Refuse(mistake.Message);
            }
        }

        foreach (HandlerRoute route in catalog.Routes.OfType<HandlerRoute>().Except(routes).Where(AsksForOwner))
        {
            report.Refuse(
                $"{route.Handler.Type.Name} has [ForwardToOwner], but the pipeline of {route.MessageType.Name} has no "
                + "ForwardToOwnerBehavior, so it would run on any node. After AddRequestHandler, add this behavior "
                + "with AddPipelineBehavior and BehaviorOrder.ForwardToOwner.");
        }

        return default;
    }

    // A class can also handle streams, to which the attribute does not apply.
    private static bool AsksForOwner(HandlerRoute route) =>
        !route.IsStream && route.Handler.Find<ForwardToOwnerAttribute>() is not null;

    private IEnumerable<string> FindMistakes(HandlerRoute route, OwnerRoutingRule rule, bool hasDefaults)
    {
        ChainPart handler = route.Handler;
        if (handler.Find<ForwardToLeaderAttribute>() is not null || handler.Find<LeaderOnlyAttribute>() is not null)
            yield return "also [ForwardToLeader] or [LeaderOnly]. Remove one of the attributes.";

        foreach (Type need in handler.Needs.Where(need => need.IsGenericType
            && need.GetGenericTypeDefinition() == typeof(IOwnedKey<>)
            && !rule.Type.IsAssignableTo(need.GenericTypeArguments[0])))
        {
            yield return $"it injects IOwnedKey<{need.GenericTypeArguments[0].Name}>. Use IOwnedKey<{rule.Type.Name}>.";
        }

        if (rule.CanOwnHere && cluster.Value.HasNoServer)
        {
            yield return "this process has no HTTP server, so other nodes cannot reach its keys. Host it in a "
                + $"WebApplication, or register {rule.Name} only in processes that have a server.";
        }

        string[] writers =
        [
            .. catalog.HasBehavior(route, typeof(TransactionalBehavior<,>)) ? ["Transactional"] : (string[])[],
            .. catalog.HasBehavior(route, typeof(InboxBehavior<,>)) ? ["HandledOnce"] : (string[])[],
        ];
        if (onlyLeaderWrites is not null && writers.Length > 0)
        {
            yield return "only the leader can write to the replicated store. Let the handler send another command for "
                + "its writes, and " + (hasDefaults
                    ? $"give it [Not{string.Join("] and [Not", writers)}]."
                    : $"remove [{string.Join("] and [", writers)}] from it.");
        }
    }
}
