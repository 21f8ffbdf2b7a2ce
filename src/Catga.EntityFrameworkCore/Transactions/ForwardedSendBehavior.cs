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
    TransactionServices shared, ForwardedRoutes routes, ScopeContexts contexts, IServiceProvider scope)
    : IPipelineBehavior<TRequest, TResponse>
{
    private static string Name => TypeNames.Of(typeof(TRequest));

    private bool ReadsEntities =>
        AllowsWarning(WarningCode.LeaderCommandWithUnsavedChanges)
        || AllowsWarning(WarningCode.LeaderCommandChangesSenderContext);

    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        ForwardedRoute route = routes.Of(typeof(TRequest));
        if (!CanWarn(route))
            return await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);

        using SenderContextSnapshot sender = Inspect(route, isAfterSend: false);
        if (route.IsForOwner)
        {
            if (sender.HasTransaction)
                shared.Commands.Context = shared.Commands.Context with { SenderHasTransaction = true };
        }
        else if (sender.HasTransaction)
        {
            shared.RuntimeWarnings?.Warn(
                WarningCode.LeaderCommandInTransaction,
                $"A transaction sends {Name}, which joins that transaction only on the leader. If a follower forwards "
                + "it, it commits separately, misses the sender's changes and waits for the sender's locks. Add "
                + "[ForwardToLeader] to the sending handler, enqueue the command, or send it after the commit.");
        }
        else if (sender.HasUnsavedChanges)
        {
            shared.RuntimeWarnings?.Warn(
                WarningCode.LeaderCommandWithUnsavedChanges,
                $"The sender of {Name} has unsaved changes or domain events, which its handler can save only on the "
                + "leader. If a follower forwards the command, they are not saved with it. Save them first, or make "
                + "them in the handler.");
        }
        else if (AllowsWarning(WarningCode.LeaderCommandChangesSenderContext))
        {
            sender.Watch(WarnOfChangedEntity);
            try
            {
                return await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                WarnOfRemainingChanges(route);
            }
        }

        return await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);
    }

    private bool AllowsWarning(WarningCode code) => routes.Warnings.Allows(code);

    // Requests that leader-only work sends are never forwarded to the leader.
    private bool CanWarn(ForwardedRoute route) => route.IsForOwner
        ? AllowsWarning(WarningCode.OwnerCommitsSeparately)
        : route.UsesDatabase && shared.Commands.Leadership is null
            && (AllowsWarning(WarningCode.LeaderCommandInTransaction) || ReadsEntities);

    private SenderContextSnapshot Inspect(ForwardedRoute route, bool isAfterSend)
    {
        SenderContextSnapshot sender = new();
        try
        {
            sender.HasTransaction = Transaction.Current is not null || shared.Current.Transaction?.Scope == contexts;

            // After the send, this code runs beside whatever else the sender has started.
            if (sender.HasTransaction || !contexts.All.Any(shared.Database.ContextType.IsInstanceOfType)
                || (isAfterSend && !contexts.All.Any(route.SharesContext)))
            {
                return sender;
            }

            scope.GetRequiredService<TransactionRunner>().Inspect(() =>
            {
                sender.HasTransaction = shared.Callers.Find(scope) is not null;
                if (!route.IsForOwner && !sender.HasTransaction && ReadsEntities)
                    sender.Read(contexts.All.Where(route.SharesContext), HasEvents);
            });
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // The scope has ended, or the code of an entity has thrown. A warning must not fail the request.
        }

        return sender;
    }

    private bool HasEvents(DbContext context) => shared.Options.DomainEvents.Exists(each => each.HasEvents(context));

    private void WarnOfRemainingChanges(ForwardedRoute route)
    {
        using SenderContextSnapshot sender = Inspect(route, isAfterSend: true);
        if (sender.HasUnsavedChanges)
        {
            shared.RuntimeWarnings?.Warn(
                WarningCode.LeaderCommandChangesSenderContext,
                $"{Name} leaves unsaved changes in its sender's context. If a follower forwards the command, they are "
                + "lost. Save them in the handler or behavior that makes them.");
        }
    }

    private void WarnOfChangedEntity(Type entity) => shared.RuntimeWarnings?.Warn(
        WarningCode.LeaderCommandChangesSenderContext,
        $"{Name} changes a {entity.Name} that its sender's context already tracks. If a follower forwards the command, "
        + "the sender keeps the old values. Use AsNoTracking() in the sender, or send each command in a new scope.");
}
