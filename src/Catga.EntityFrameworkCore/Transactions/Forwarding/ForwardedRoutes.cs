using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.EntityFrameworkCore.Contexts;
using Catga.Inbox;
using Catga.Outbox;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Describes the requests that another node can handle.</summary>
internal sealed class ForwardedRoutes(
    RouteCatalog catalog, HandlerDatabaseAccessInspector inspector, MessageEntities entities)
{
    private readonly ConcurrentDictionary<Type, ForwardedRoute> _routes = new();

    internal MessageEntities Entities => entities;

    /// <summary>Adds <see cref="ForwardedSendBehavior{TRequest, TResponse}"/> to these requests.</summary>
    internal static void AddTo(IServiceCollection services)
    {
        services.AddSingleton<ForwardedRoutes>();
        services.AddSingleton<MessageEntities>();
        if (!RuntimeFeature.IsDynamicCodeSupported)
            return;

        var catalog = RouteCatalog.Of(services);
        catalog.Add(new OpenBehavior(
            typeof(ForwardedSendBehavior<,>), ServiceLifetime.Scoped, BuiltInBehaviors.ForwardedSend)
        {
            DependsOnChain = true,

            // A chain of singletons shares nothing with its sender's scope.
            Applies = route => !route.IsInternal && catalog.BehaviorsOf(route, declaredOnly: true) is var chain
                && Array.Exists(chain, part => part.Is(typeof(ForwardToLeaderBehavior<,>)) || IsForOwner(part))
                && chain.Concat(catalog.HandlersOf(route)).Any(part => part.Lifetime != ServiceLifetime.Singleton),
        });
    }

    internal ForwardedRoute Of(Type request) => _routes.GetOrAdd(request, static (key, self) => self.Read(key), this);

    private static bool IsForOwner(BehaviorPart part) => part.Is(typeof(ForwardToOwnerBehavior<,>));

    private ForwardedRoute Read(Type request)
    {
        BehaviorPart[] chain = catalog.Find(request) is HandlerRoute route ? catalog.BehaviorsOf(route) : [];
        bool isTransactional = Array.Exists(chain, part => part.Is(typeof(TransactionalBehavior<,>)));
        return new(
            Array.Exists(chain, IsForOwner),
            isTransactional || inspector.UsesContext(request)
                || Array.Exists(chain, part => part.Is(typeof(InboxBehavior<,>)) || part.Is(typeof(OutboxBehavior<,>))),
            isTransactional,
            inspector.ScopedServicesOf(request));
    }
}

/// <summary>A request that another node can handle.</summary>
/// <param name="IsForOwner">Whether it runs on the owner of a key instead of the leader.</param>
/// <param name="UsesDatabase">Whether its handler or pipeline can read or write in a sender's transaction.</param>
/// <param name="IsTransactional">Whether it has a transaction, which uses all contexts of the scope.</param>
/// <param name="Services">The scoped services that its handler injects.</param>
internal readonly record struct ForwardedRoute(
    bool IsForOwner, bool UsesDatabase, bool IsTransactional, Type[] Services)
{
    /// <summary>Whether the request uses a context of its sender, who may use any other one in parallel.</summary>
    internal bool SharesContext(DbContext context) => IsTransactional
        || (Array.Exists(Services, service => service.IsInstanceOfType(context))
            && ScopeContexts.IsAlive(context) && !ContextInspection.MayBeBusy(context));
}
