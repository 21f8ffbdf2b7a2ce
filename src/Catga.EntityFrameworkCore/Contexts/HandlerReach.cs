using System.Collections.Concurrent;
using System.Data;
using System.Data.Common;
using Catga.Dispatch;
using Catga.Outbox;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Contexts;

/// <summary>Knows from the registrations by which ways the handlers can reach a database.</summary>
internal sealed class HandlerReach(RouteCatalog catalog, MediatorRoot mediator, DatabaseDefaults defaults)
{
    private readonly ConcurrentDictionary<Type, bool> _beginsLate = new();

    /// <summary>The outbox and typed HTTP clients have factories, but take no context.</summary>
    internal ServiceGraph Graph => field ??= new(catalog.Services, static service =>
        service.ServiceType == typeof(IOutbox) || (!service.IsKeyedService
            && service.ImplementationFactory?.Method.Module.Assembly.GetName().Name is "Microsoft.Extensions.Http"));

    /// <summary>Whether a service gives connections that are no part of a handler's transaction.</summary>
    internal static bool IsOtherWay(Type service) =>
        service.IsAssignableTo(typeof(DbDataSource)) || service.IsAssignableTo(typeof(IDbConnection))
        || (service.IsGenericType && service.GetGenericTypeDefinition() == typeof(IDbContextFactory<>));

    /// <summary>Lists the behaviors of the application that run inside of the transaction of a request.</summary>
    internal static IEnumerable<Type> InnerBehaviors(BehaviorPart[] chain) => chain
        .Where(part => part.Order > BehaviorOrder.Transaction).Select(part => part.Type)
        .Where(type => type.Assembly != typeof(IMediator).Assembly && type.Assembly != typeof(HandlerReach).Assembly);

    /// <summary>Whether the transaction of a message waits with its connection until there is work for it.</summary>
    internal bool BeginsLate(Type message) => _beginsLate.GetOrAdd(message, static (key, self) => self.Plan(key), this);

    private bool Plan(Type message)
    {
        Type[] reached = [.. PartsOf(message).SelectMany(Graph.Reach)];
        return catalog.Find(message) is not null
            && !reached.Any(each => each == ServiceGraph.Any || each.IsAssignableTo(typeof(DbContext))
                || each.Name is "IHttpContextAccessor")
            && (defaults.BeginsLate || reached.Any(IsOtherWay));
    }

    private IEnumerable<Type> PartsOf(Type message) => catalog.Find(message) switch
    {
        HandlerRoute route when mediator.FindRequest(message) is var bound =>
            InnerBehaviors(bound.Behaviors).Append(bound.ReplacementHandler ?? route.Handler.Type),
        NotificationRoute =>
            mediator.FindNotification(message).Subscriptions.Select(each => each.Handler?.Type ?? each.HandlerService),
        _ => [],
    };
}
