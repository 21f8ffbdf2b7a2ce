using System.Collections.Concurrent;
using System.Data;
using System.Data.Common;
using Catga.Dispatch;
using Catga.Jobs;
using Catga.Outbox;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Finds out from the service registrations how each handler can access a database.</summary>
internal sealed class HandlerDatabaseAccessInspector(RouteCatalog catalog, MediatorRoot mediator)
{
    private const string HttpContextAccessor = "Microsoft.AspNetCore.Http.IHttpContextAccessor";

    private readonly ConcurrentDictionary<Type, bool> _usesContext = new();
    private readonly ConcurrentDictionary<Type, Type[]?> _injected = new();
    private readonly ConcurrentDictionary<(Type Message, Type Context), bool> _getsEntity = new();

    /// <summary>The outbox and typed HTTP clients have factories, but take no context.</summary>
    internal ServiceGraph Graph => field ??= new(catalog.Services, TakesNoContext);

    /// <summary>Leaves out the contexts, and the mediator, which reports each message that it dispatches.</summary>
    private ServiceGraph OtherServices => field ??= new(catalog.Services, static service =>
        TakesNoContext(service) || ContextCreationObserver.IsObserved(service)
        || service.ServiceType.IsAssignableFrom(typeof(IMediator))
        || service.ServiceType == typeof(IJobScheduler));

    /// <summary>Whether a service provides connections outside a handler's transaction.</summary>
    internal static bool OpensSeparateConnections(Type service) =>
        service.IsAssignableTo(typeof(DbDataSource)) || service.IsAssignableTo(typeof(IDbConnection))
        || (service.IsGenericType && service.GetGenericTypeDefinition() == typeof(IDbContextFactory<>));

    /// <summary>Lists the behaviors of the application that run inside the transaction of a request.</summary>
    internal static IEnumerable<Type> InnerBehaviors(BehaviorPart[] chain) => chain
        .Where(part => part.Order > BehaviorOrder.Transaction).Select(part => part.Type)
        .Where(type => type.Assembly != typeof(IMediator).Assembly && type.Assembly != typeof(OutboxBuffer).Assembly
            && type.Assembly != typeof(HandlerDatabaseAccessInspector).Assembly);

    /// <summary>Whether the transaction of a message opens its connection only when it is first needed.</summary>
    internal bool BeginsLate(Type message) => catalog.Find(message) is not null && !UsesContext(message);

    /// <summary>Whether the handler of a message, or a behavior in its transaction, can get a context.</summary>
    internal bool UsesContext(Type message) => _usesContext.GetOrAdd(
        message,
        static (key, self) => self.Reach(key).Any(each => each == ServiceGraph.Any
            || each.IsAssignableTo(typeof(DbContext)) || each.FullName == HttpContextAccessor),
        this);

    /// <summary>Whether the handlers of a message inject a context, or a service that can resolve any.</summary>
    internal bool MayInject(Type message, DbContext context) =>
        _injected.GetOrAdd(message, static (key, self) => self.FindInjected(key), this) is not { } injected
        || Array.Exists(injected, service => service.IsInstanceOfType(context));

    /// <summary>Whether a message, or a scoped service of its handlers, can contain an entity of a context.</summary>
    internal bool MayGetEntity(Type message, DbContext context) => _getsEntity.GetOrAdd(
        (message, context.GetType()),
        static (key, state) => ContainedTypes.Of(state.Self.ScopedServicesOf(key.Message).Append(key.Message))
            .Overlaps(state.Model.GetEntityTypes().Select(entity => entity.ClrType)),
        (Self: this, context.Model));

    /// <summary>Lists the scoped services that the handler of a message or its inner behaviors inject.</summary>
    internal Type[] ScopedServicesOf(Type message) =>
    [
        .. Reach(message).Intersect(catalog.Services
            .Where(service => service.Lifetime == ServiceLifetime.Scoped).Select(service => service.ServiceType)),
    ];

    private static bool TakesNoContext(ServiceDescriptor service) =>
        service.ServiceType == typeof(IOutbox) || service.ServiceType == typeof(IAfterCommit)
        || (!service.IsKeyedService
            && service.ImplementationFactory?.Method.Module.Assembly.GetName().Name is "Microsoft.Extensions.Http");

    private Type[]? FindInjected(Type message) =>
        catalog.Find(message) is null || PartsOf(message).SelectMany(OtherServices.Reach)
            .Any(each => each == ServiceGraph.Any || each.FullName == HttpContextAccessor)
            ? null
            : [.. Reach(message)];

    private IEnumerable<Type> Reach(Type message) => PartsOf(message).SelectMany(Graph.Reach);

    private IEnumerable<Type> PartsOf(Type message) => HandlersOf(message)
        .Concat(catalog.Find(message) is HandlerRoute ? InnerBehaviors(mediator.FindRequest(message).Behaviors) : []);

    internal IEnumerable<Type> HandlersOf(Type message) => catalog.Find(message) switch
    {
        HandlerRoute route => [mediator.FindRequest(message).ReplacementHandler ?? route.Handler.Type],
        NotificationRoute =>
            mediator.FindNotification(message).Subscriptions.Select(each => each.Handler?.Type ?? each.HandlerService),
        _ => [],
    };
}
