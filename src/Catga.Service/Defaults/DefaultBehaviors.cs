using Catga.Behaviors;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.Inbox;
using Catga.Jobs;
using Catga.Outbox;
using Catga.Store;

namespace Catga.Service.Defaults;

/// <summary>Adds by default the behaviors that other applications opt in to with attributes.</summary>
internal static class DefaultBehaviors
{
    /// <summary>Adds validation, transaction, inbox and outbox.</summary>
    internal static void AddTo(IServiceCollection services)
    {
        Add(services, typeof(ValidationBehavior<,>), BuiltInBehaviors.Validation, ServiceLifetime.Singleton,
            static (_, handler) => !Has<NotValidatedAttribute>(handler));
        Add(services, typeof(ValidatedStreamBehavior<,>), BuiltInBehaviors.Validation, ServiceLifetime.Singleton,
            static (_, handler) => !Has<NotValidatedAttribute>(handler));
        RegisteredValidators.AddTo(services);
        AddForInvalidRepeats(services);
        Add(services, typeof(OneAtATimeBehavior<,>), BuiltInBehaviors.OneAtATime, ServiceLifetime.Singleton,
            static (_, handler) => Has<OneAtATimeAttribute>(handler));
        Add(services, typeof(TransactionalBehavior<,>), BuiltInBehaviors.Transaction, ServiceLifetime.Scoped,
            static (route, handler) => route.IsCommand && !Has<NotTransactionalAttribute>(handler));
        Add(services, typeof(InboxBehavior<,>), BuiltInBehaviors.Inbox, ServiceLifetime.Scoped,
            static (route, handler) => route.IsCommand
                && route.MessageType.IsAssignableTo(typeof(IIdentified)) && !Has<NotHandledOnceAttribute>(handler));
        Add(services, typeof(OutboxBehavior<,>), BuiltInBehaviors.Outbox, ServiceLifetime.Scoped,
            static (route, _) => route.IsCommand);
    }

    /// <summary>Sends commands to the leader, and makes the store reads of queries linearizable by default.</summary>
    internal static void AddForReplicatedStore(IServiceCollection services)
    {
        Add(services, typeof(ForwardToLeaderBehavior<,>), BuiltInBehaviors.Forward, ServiceLifetime.Singleton,
            static (route, handler) => route.IsCommand && !Declares(route, typeof(LeaderOnlyBehavior<,>))
                && !(Has<BackgroundAttribute>(handler) && Has<NotTransactionalAttribute>(handler)));
        Add(services, typeof(LinearizableReadBehavior<,>), BuiltInBehaviors.StoreRead, ServiceLifetime.Scoped,
            static (route, handler) => (!route.IsCommand || Has<NotTransactionalAttribute>(handler))
                && handler.Needs.Contains(typeof(IStoreReader))
                && !Declares(route, typeof(LeaseReadBehavior<,>), typeof(LocalReadBehavior<,>))
                && !Declares(route, typeof(TransactionalBehavior<,>)));
        services.AddSingleton<HandlerContextFinder>();
        Add(services, typeof(UnsavedDbContextBehavior<,>), BuiltInBehaviors.UnsavedDbContext, ServiceLifetime.Scoped,
            (route, handler) => route.IsCommand && !Has<NotTransactionalAttribute>(handler)
                && HandlerContextFinder.Find(services, handler).Length > 0);
    }

    // A behavior of the application between validation and the inbox can deny access, so a reply must not bypass it.
    private static void AddForInvalidRepeats(IServiceCollection services)
    {
        RouteCatalog catalog = RouteCatalog.Of(services);
        catalog.Add(new OpenBehavior(
            typeof(InvalidRepeatBehavior<,>), ServiceLifetime.Scoped, BuiltInBehaviors.InvalidRepeat)
        {
            DependsOnChain = true,
            Applies = route => route.MessageType.IsAssignableTo(typeof(IIdentified))
                && catalog.BehaviorsOf(route, declaredOnly: true) is var chain
                && Array.Exists(chain, part => part.Is(typeof(InboxBehavior<,>)))
                && (RegisteredValidators.ExistFor(services, route.MessageType)
                    || Array.Exists(chain, part => part.FindScoped(route.MessageType) is not null))
                && !Array.Exists(chain, part => part.Order is >= BehaviorOrder.Validation and <= BehaviorOrder.Inbox
                    && !CatgaPackages.Contain(part.Type)),
        });
    }

    private static void Add(
        IServiceCollection services,
        Type behavior,
        int order,
        ServiceLifetime lifetime,
        Func<HandlerRoute, ChainPart, bool> applies)
    {
        RouteCatalog catalog = RouteCatalog.Of(services);
        catalog.Add(new OpenBehavior(behavior, lifetime, order)
        {
            Applies = route => !route.IsInternal && applies(route, catalog.HandlersOf(route).First()),
        });
    }

    private static bool Has<TAttribute>(ChainPart handler) =>
        handler.Type.IsDefined(typeof(TAttribute), inherit: false);

    private static bool Declares(HandlerRoute route, params Type[] behaviors) =>
        Array.Exists(route.Behaviors, part => Array.Exists(behaviors, part.Is));
}
