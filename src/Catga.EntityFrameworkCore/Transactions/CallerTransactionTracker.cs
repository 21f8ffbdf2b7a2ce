using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Transactions;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Finds the transactions that the application has begun, and learns when they end.</summary>
internal sealed class CallerTransactionTracker(CurrentTransaction current, ApplicationDatabase database)
{
    private readonly ConditionalWeakTable<DbContext, PendingWakeUps> _wakeUps = [];

    internal static bool ExistsIn(DbContext context) =>
        context.Database.CurrentTransaction is not null || Transaction.Current is not null;

    /// <summary>Finds the context of a scope that has such a transaction; null if there is none.</summary>
    internal DbContext? Find(IServiceProvider scope)
    {
        try
        {
            return current.Transaction is not null
                ? null
                : scope.GetRequiredService<ScopeContexts>().All.FirstOrDefault(each =>
                    database.ContextType.IsInstanceOfType(each) && ScopeContexts.IsAlive(each) && ExistsIn(each));
        }
        catch (ObjectDisposedException)
        {
            // A task can keep using the scheduler after its request scope is disposed.
            return null;
        }
    }

    /// <summary>Lets the stores use the transaction of a scope during one call.</summary>
    internal async ValueTask<T> JoinAsync<T>(
        IServiceProvider scope, Func<ValueTask<T>> call, CancellationToken cancellationToken)
    {
        if (Find(scope) is not { } context)
            return await call().ConfigureAwait(false);

        TransactionServices shared = scope.GetRequiredService<TransactionServices>();
        UnitOfWork joined = new(new EnlistedBoundary(context, outer: null), shared, scope, context.GetType())
        {
            IsOutsideAmbientTransaction = IsOutsideAmbientTransaction(context),
            UsesOtherDatabase =
                await shared.Primary.IsOtherDatabaseAsync(context, cancellationToken).ConfigureAwait(false),
        };
        joined.Attach();
        current.Enter(joined);
        try
        {
            return await call().ConfigureAwait(false);
        }
        finally
        {
            await joined.DisposeAsync().ConfigureAwait(false);
            joined.NotifyEnded(isCommitted: false);
        }
    }

    /// <summary>Wakes the relay or the workers when they can see the rows of the context's transaction.</summary>
    internal void WakeAfterEnd(DbContext context, IServiceProvider scope, Action wake)
    {
        if (Transaction.Current is { } ambient)
        {
            ambient.TransactionCompleted += (_, _) => wake();
            return;
        }

        PendingWakeUps pending = scope.GetRequiredService<PendingWakeUps>();
        pending.Wake += wake;
        _wakeUps.AddOrUpdate(context, pending);
    }

    internal void RecordCommit(DbContext? context)
    {
        if (context is not null && _wakeUps.TryGetValue(context, out PendingWakeUps? pending))
            pending.Dispose();
    }

    private static bool IsOutsideAmbientTransaction(DbContext context)
    {
        if (context.Database.CurrentTransaction is not null || !context.IsRelational()
            || context.Database.GetEnlistedTransaction() is not null)
        {
            return false;
        }

        DbConnectionStringBuilder settings = new() { ConnectionString = context.Database.GetConnectionString() };
        return Array.Exists(
            ["Enlist", "AutoEnlist", "Auto Enlist"],
            name => settings.TryGetValue(name, out object? value) && bool.TryParse($"{value}", out bool isOn) && !isOn);
    }
}

/// <summary>Sends wake-ups when the scope ends at the latest, because a commit can bypass the interceptors.</summary>
internal sealed class PendingWakeUps : IDisposable
{
    internal Action? Wake { get; set; }

    public void Dispose()
    {
        Action? wake = Wake;
        Wake = null;
        wake?.Invoke();
    }
}
