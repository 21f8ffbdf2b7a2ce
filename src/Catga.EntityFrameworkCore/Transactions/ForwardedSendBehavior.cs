using System.Transactions;
using Catga.EntityFrameworkCore.Contexts;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Warns if a sender has a transaction or entities that a forwarded request would not share.</summary>
/// <remarks>
/// On the leader, a <c>[ForwardToLeader]</c> handler uses its sender's context and transaction. If a follower forwards
/// the request, the handler gets new ones. Every node reports this, so that a single node already shows it.
/// </remarks>
internal sealed class ForwardedSendBehavior<TRequest, TResponse>(
    TransactionServices parts, ForwardedRoutes routes, ScopeContexts contexts, IServiceProvider scope)
    : IPipelineBehavior<TRequest, TResponse>
{
    private static string Name => TypeNames.Of(typeof(TRequest));

    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        // Requests that leader-only work sends are never forwarded to the leader.
        ForwardedRoute route = routes.Of(typeof(TRequest));
        if (!route.IsForOwner && (!route.UsesDatabase || parts.Commands.Leadership is not null))
            return await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);

        using SenderContextSnapshot sender = Inspect(readsEntities: !route.IsForOwner);
        if (route.IsForOwner)
        {
            if (sender.HasTransaction)
                parts.Commands.Context = parts.Commands.Context with { SenderHasTransaction = true };
        }
        else if (sender.HasTransaction)
        {
            parts.RuntimeWarnings?.Warn(
                WarningCode.LeaderCommandInTransaction,
                $"A transaction sends {Name}, which joins that transaction only on the leader. If a follower forwards "
                + "it, it commits separately, misses the sender's changes and waits for the sender's locks. Add "
                + "[ForwardToLeader] to the sending handler, enqueue the command, or send it after the commit.");
        }
        else if (sender.HasUnsavedChanges)
        {
            parts.RuntimeWarnings?.Warn(
                WarningCode.LeaderCommandWithUnsavedChanges,
                $"The sender of {Name} has unsaved changes or domain events, which its handler can save only on the "
                + "leader. If a follower forwards the command, they are not saved with it. Save them first, or make "
                + "them in the handler.");
        }
        else
        {
            sender.Watch(WarnOfChangedEntity);
            try
            {
                return await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                WarnOfRemainingChanges();
            }
        }

        return await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
    }

    private SenderContextSnapshot Inspect(bool readsEntities)
    {
        SenderContextSnapshot sender = new()
        {
            HasTransaction = Transaction.Current is not null || parts.Current.Transaction?.Scope == contexts,
        };
        if (!sender.HasTransaction && contexts.All.Any(parts.Database.ContextType.IsInstanceOfType))
        {
            scope.GetRequiredService<TransactionRunner>().Inspect(() =>
            {
                sender.HasTransaction = parts.Callers.Find(scope) is not null;
                if (readsEntities && !sender.HasTransaction)
                    sender.Read(contexts.All, HasEvents);
            });
        }

        return sender;
    }

    private bool HasEvents(DbContext context) => parts.Options.DomainEvents.Exists(each => each.HasEvents(context));

    private void WarnOfRemainingChanges()
    {
        using SenderContextSnapshot sender = Inspect(readsEntities: true);
        if (sender.HasUnsavedChanges)
        {
            parts.RuntimeWarnings?.Warn(
                WarningCode.LeaderCommandChangesSenderContext,
                $"{Name} leaves unsaved changes in its sender's context. If a follower forwards the command, they are "
                + "lost. Save them in the handler or behavior that makes them.");
        }
    }

    private void WarnOfChangedEntity(Type entity) => parts.RuntimeWarnings?.Warn(
        WarningCode.LeaderCommandChangesSenderContext,
        $"{Name} changes a {entity.Name} that its sender's context already tracks. If a follower forwards the command, "
        + "the sender keeps the old values. Use AsNoTracking() in the sender, or send each command in a new scope.");
}
