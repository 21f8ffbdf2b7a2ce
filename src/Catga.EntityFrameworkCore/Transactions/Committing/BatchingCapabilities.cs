using System.Data;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>The batching that a context allows. Nothing is cached, because each instance has its own options.</summary>
internal readonly record struct BatchingCapabilities(DbContext Context)
{
    private const int SmallestPool = 10;

    internal bool IsSupported => Context.Dialect() is IBatchDialect;

    // The application's interceptors can change statements, or expect that nothing is committed before they run.
    internal bool HasOtherInterceptors => Context.GetService<IInterceptors>() is var interceptors
        && (interceptors.Aggregate<IDbTransactionInterceptor>() is not TransactionOwnershipInterceptor
            || interceptors.Aggregate<IDbCommandInterceptor>() is not StatementEnlistmentInterceptor);

    /// <summary>Whether messages and replies can be inserted in the round trip of the commit.</summary>
    internal bool CanBatchCommit => IsSupported
        && Context.Database.GetDbConnection() is { State: ConnectionState.Open } && !HasOtherInterceptors
        && BatchTable.Find(Context, typeof(OutboxRow)) is { IsUnmodified: true }
        && BatchTable.Find(Context, typeof(ReplyRow)) is { IsUnmodified: true };

    /// <summary>Whether any connection can serve any caller, and the pool can spare one.</summary>
    internal bool CanShareSession => IsSupported && SessionSetupComparison.HasNoSetup(Context)
        && TransactionLimiter.FindPoolSize(Context) is null or >= SmallestPool;
}
