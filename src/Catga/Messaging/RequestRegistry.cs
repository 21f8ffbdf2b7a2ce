using Catga.Dispatch;

namespace Catga.Messaging;

/// <summary>Lists the requests of one container.</summary>
internal sealed class RequestRegistry(RouteCatalog catalog) : IRequestRegistry
{
    public void Accept(IRequestVisitor visitor)
    {
        ArgumentNullException.ThrowIfNull(visitor);
        foreach (HandlerRoute route in catalog.Routes.OfType<HandlerRoute>())
        {
            route.Accept(new RouteVisitor(
                visitor,
                (catalog.HandlerByHand(route.MessageType) ?? route.Handler).Type,
                [.. catalog.BehaviorsOf(route).Select(part => part.Type)]));
        }
    }

    private sealed class RouteVisitor(IRequestVisitor visitor, Type handler, IReadOnlyList<Type> behaviors)
        : IRequestRouteVisitor
    {
        public void Visit<TRequest, TResponse>(string name)
            where TRequest : IRequest<TResponse> => visitor.Visit<TRequest, TResponse>(name, handler, behaviors);
    }
}
