using System.Data.Common;
using System.Runtime.CompilerServices;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Ties a context to the work of the leader that uses it, and locks out the former leader first.</summary>
internal sealed class LeaderConnectionInterceptor(
    CommandScope commands, ApplicationDatabase database, LeaderEpochs epochs) : DbConnectionInterceptor
{
    // The ID includes the lease of a pooled context.
    private readonly ConditionalWeakTable<DbContext, Tuple<LeaderWork, DbContextId>> _users = [];

    /// <summary>Returns the work whose term decides whether a context can commit; null if there is none.</summary>
    /// <remarks>
    /// Code that outlives its work can serve the whole process. It belongs to the term only through a context that was
    /// already in use, such as that of a timer's last callback.
    /// </remarks>
    internal LeaderWork? FindWork(DbContext? context) =>
        commands.LeaderWork is { } work && database.IsUsedByApplication(context)
        && (!work.HasEnded
            || (_users.TryGetValue(context!, out Tuple<LeaderWork, DbContextId>? user)
                && user.Item1 == work && user.Item2 == context!.ContextId))
            ? work
            : null;

    public override InterceptionResult ConnectionOpening(
        DbConnection connection, ConnectionEventData eventData, InterceptionResult result)
    {
        EnterAsync(eventData.Context, CancellationToken.None).GetAwaiter().GetResult();
        return result;
    }

    public override async ValueTask<InterceptionResult> ConnectionOpeningAsync(
        DbConnection connection,
        ConnectionEventData eventData,
        InterceptionResult result,
        CancellationToken cancellationToken = default)
    {
        await EnterAsync(eventData.Context, cancellationToken).ConfigureAwait(false);
        return result;
    }

    private async Task EnterAsync(DbContext? context, CancellationToken cancellationToken)
    {
        if (commands.LeaderWork is not { HasEnded: false } work || !database.IsUsedByApplication(context))
            return;

        if (work == commands.Context.LeaderWork)
            _users.AddOrUpdate(context!, new(work, context!.ContextId));
        if (epochs.Find(work.Term) is not null)
            return;

        // The work may be about to create the database, or use that of a tenant. Its commit then asks the engine.
        Task<long?> storing = epochs.StoreAsync(work.Term);
        await ((Task)storing.WaitAsync(cancellationToken)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (storing.IsCompletedSuccessfully && await storing.ConfigureAwait(false) is null)
            throw new CatgaException(work.Refuse());
    }
}
