using System.Transactions;
using Catga.EntityFrameworkCore.Contexts;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Refuses a request whose sender has a transaction, changes or entities that it would not share.</summary>
/// <remarks>A forwarded request has its own context on every node, so a single node refuses the same sends.</remarks>
internal sealed class ForwardedSendBehavior<TRequest, TResponse>(
    TransactionServices shared, ForwardedRoutes routes, ScopeContexts contexts, IServiceProvider scope)
    : IPipelineBehavior<TRequest, TResponse>
{
    private static string Name => TypeNames.Of(typeof(TRequest));

    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        ForwardedRoute route = routes.Of(typeof(TRequest));

        // The commands of leader-only work run in its scope, and are never forwarded.
        if (!route.IsForOwner && (!route.UsesDatabase || shared.Commands.ActiveLeaderWork is not null))
            return await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);

        object[] entities = route.IsForOwner ? [] : routes.Entities.FindIn(request!);
        Sender sender = Inspect(route, request!);
        if (route.IsForOwner)
        {
            if (sender.HasTransaction)
                shared.Commands.Context = shared.Commands.Context with { SenderHasTransaction = true };
        }
        else if (sender.HasTransaction)
        {
            shared.RuntimeWarnings?.Warn(
                WarningCode.LeaderCommandSharesState,
                $"A transaction sends {Name}, which the leader commits separately. It would miss the sender's changes, "
                + "wait for its locks and survive its rollback. Add [ForwardToLeader] to the sending handler, enqueue "
                + "the command, or send it after the commit.");
        }
        else if (sender.HasUnsavedChanges)
        {
            shared.RuntimeWarnings?.Warn(
                WarningCode.LeaderCommandSharesState,
                $"The sender of {Name} has unsaved changes or domain events, which its handler cannot save, because it "
                + "has its own context on the leader. Save them first, or make them in the handler.");
        }
        else if (sender.TrackedEntity is { } entity)
        {
            shared.RuntimeWarnings?.Warn(
                WarningCode.LeaderCommandSharesState,
                $"{Name} contains a {entity.Name} that its sender's context tracks. The handler has its own context on "
                + "the leader, so it would lose a change to the entity, or insert it again. Pass the entity's ID.");
        }

        // As through a follower, the handler's changes to an entity do not reach the sender.
        return await next.InvokeAsync(entities.Length > 0 ? routes.Entities.Copy(request) : request, cancellationToken)
            .ConfigureAwait(false);
    }

    private Sender Inspect(ForwardedRoute route, object request)
    {
        Sender sender = new(Transaction.Current is not null || shared.Current.Transaction?.Scope == contexts);
        try
        {
            if (sender.HasTransaction)
                return sender;

            if (!contexts.All.Any(shared.Database.ContextType.IsInstanceOfType))
            {
                IEnumerable<DbContext> idle = contexts.All.Where(ContextInspection.IsIdle).Where(route.SharesContext);
                return route.IsForOwner ? sender : sender with { TrackedEntity = FindTracked(idle) };
            }

            scope.GetRequiredService<TransactionRunner>().Inspect(() =>
            {
                sender = new(shared.Callers.Find(scope) is not null);
                if (route.IsForOwner || sender.HasTransaction)
                    return;

                DbContext[] used = [.. contexts.All.Where(route.SharesContext).Where(ScopeContexts.IsAlive)];
                sender = new(
                    HasTransaction: false,
                    UnsavedChangesReporter.Find(used) is not null || used.Any(HasEvents),
                    FindTracked(used));
            });
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // The scope has ended, or the code of an entity has thrown. The request does not depend on either.
        }

        return sender;

        Type? FindTracked(IEnumerable<DbContext> used) =>
            used.Select(context => routes.Entities.FindTracked(request, context)).OfType<Type>().FirstOrDefault();
    }

    private bool HasEvents(DbContext context) => shared.Options.DomainEvents.Exists(each => each.HasEvents(context));

    private readonly record struct Sender(
        bool HasTransaction, bool HasUnsavedChanges = false, Type? TrackedEntity = null);
}
