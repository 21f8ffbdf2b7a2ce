using System.Collections.Concurrent;
using Catga.Dispatch;
using Catga.Execution;
using Catga.Messaging;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Leadership;

/// <summary>Gives a command that is sent on the leader its own scope, as if a follower had forwarded it.</summary>
/// <remarks>
/// Otherwise, it would save its sender's entities, but only on the leader. An application without a DbContext has none,
/// so its commands keep the scope of their sender.
/// </remarks>
internal sealed class LeaderCommandScopes(
    CommandScope commands, IServiceScopeFactory scopes, RouteCatalog catalog, IWrappedTargets? wrappedTargets = null)
{
    private readonly ConcurrentDictionary<Type, bool> _needs = new();

    private readonly bool _hasContext = catalog.Services.Any(static service => IsContext(service.ServiceType));

    internal bool IsInternal(Type request) => catalog.Find(request) is { IsInternal: true };

    /// <summary>Whether the leader's part of a chain can have anything but singletons.</summary>
    internal bool IsNeeded(Type request, WrappedMessage? wrapped) => _hasContext && (wrapped is not null
        ? wrappedTargets?.Find(wrapped.Name) is not null
        : _needs.GetOrAdd(
            request,
            static (type, catalog) => catalog.Find(type) is HandlerRoute route
                && catalog.BehaviorsOf(route).Where(part => part.Order > BehaviorOrder.Forward)
                    .Concat(catalog.HandlersOf(route)).Any(part => part.Lifetime != ServiceLifetime.Singleton),
            catalog));

    /// <summary>Sends an admitted request again, with the services of a new scope.</summary>
    internal async ValueTask<CatgaResult<TResponse>> SendAsync<TRequest, TResponse>(
        TRequest request, CancellationToken cancellationToken)
        where TRequest : IRequest<TResponse>
    {
        HandlerContext outer = commands.Context;
        commands.Context = outer with { OutboxSession = null, Run = null, SendingRun = outer.Run ?? outer.SendingRun };
        AsyncServiceScope scope = scopes.CreateAsyncScope();
        await using (scope.ConfigureAwait(false))
        {
            commands.Headers = ContextHeaders.Restore(scope.ServiceProvider, commands.Headers);
            if (WrappedMessage.In(request) is { } wrapped)
            {
                wrapped.Response = await wrappedTargets!
                    .SendAsync(scope.ServiceProvider, wrapped.Message, cancellationToken).ConfigureAwait(false);
                return CatgaResult<TResponse>.Success(default!);
            }

            ISender sender = scope.ServiceProvider.GetRequiredService<ISender>();
            return await ResentRequest.SendAsync<TRequest, TResponse>(sender, request, cancellationToken)
                .ConfigureAwait(false);
        }
    }

    // AddDbContext registers the options, whichever service type the context has.
    private static bool IsContext(Type? service) => service is not null
        && (service.FullName is "Microsoft.EntityFrameworkCore.DbContext"
            or "Microsoft.EntityFrameworkCore.DbContextOptions" || IsContext(service.BaseType));
}
