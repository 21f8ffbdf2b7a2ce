using Catga.Cluster;
using Catga.Execution;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;

namespace Catga.Service.Defaults;

/// <summary>Fails a command that expects the replicated store to save its <see cref="DbContext"/>.</summary>
internal sealed class UnsavedDbContextBehavior<TRequest, TResponse>(
    IServiceProvider scope, HandlerContextFinder finder, CommandScope commands) : IPipelineBehavior<TRequest, TResponse>
{
    public async ValueTask<CatgaResult<TResponse>> HandleAsync<TNext>(
        TRequest request, TNext next, CancellationToken cancellationToken)
        where TNext : struct, INext<TRequest, TResponse>
    {
        // Changes that exist before the handler runs belong to its caller.
        DbContext[] contexts =
        [
            .. finder.Of(typeof(TRequest)).Select(scope.GetService).OfType<DbContext>()
                .Where(context => !HasChanges(context)),
        ];
        CatgaResult<TResponse> result = await next.InvokeAsync(request, cancellationToken).ConfigureAwait(false);

        // The sender of a nested command can still save the changes.
        if (result.FindError(typeof(TRequest)) is null && commands.Context.Transaction is IChecksBeforeCommit commit)
        {
            foreach (DbContext context in contexts.Where(HasChanges))
                commit.CheckBeforeCommit(() => RequireSaved(context));
        }

        return result;
    }

    private static void RequireSaved(DbContext context)
    {
        if (HasChanges(context))
        {
            throw new InvalidOperationException(WarningFilter.Format(
                WarningCode.ContextWithReplicatedStore,
                $"The handler of {typeof(TRequest).Name} has changed {context.GetType().Name}, which the replicated "
                + "store does not save. Call SaveChangesAsync in the handler, or use WithDatabase<TContext>()."));
        }
    }

    private static bool HasChanges(DbContext context)
    {
        try
        {
            return context.ChangeTracker.HasChanges();
        }
        catch (ObjectDisposedException)
        {
            return true; // The scope of a nested command has ended, so nobody can save the changes any more.
        }
    }
}
