using System.Collections.Concurrent;
using Catga.Dispatch;
using Microsoft.EntityFrameworkCore;

namespace Catga.Service.Defaults;

/// <summary>Finds the contexts that a handler injects, directly or through a service such as a repository.</summary>
internal sealed class HandlerContextFinder(RouteCatalog catalog)
{
    private readonly ConcurrentDictionary<Type, Type[]> _byRequest = new();

    /// <summary>Lists the service types. A context can be registered under one of its interfaces.</summary>
    internal static Type[] Find(IServiceCollection services, ChainPart handler)
    {
        Type[] contexts =
        [
            .. services.Select(service => service.ImplementationType ?? service.ServiceType)
                .Where(type => type.IsAssignableTo(typeof(DbContext))),
        ];
        return contexts.Length == 0
            ? []
            : [.. new ServiceGraph(services, static _ => false).Reach(handler.Type).Union(handler.Needs)
                .Where(service => Array.Exists(contexts, service.IsAssignableFrom))];
    }

    internal Type[] Of(Type request) => _byRequest.GetOrAdd(
        request,
        static (key, routes) => Find(routes.Services, routes.HandlersOf((HandlerRoute)routes.Find(key)!).First()),
        catalog);
}
