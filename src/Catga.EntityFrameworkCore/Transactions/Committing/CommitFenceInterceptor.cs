using System.Data.Common;
using System.Runtime.CompilerServices;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Checks before a commit that the running code still owns its key, and that its node still leads.</summary>
internal sealed class CommitFenceInterceptor(
    CurrentTransaction current,
    KeyedTaskCommitFence keyFence,
    LeaderFence leaderFence,
    LeaderConnectionInterceptor leaders) : SaveChangesInterceptor
{
    private readonly ConditionalWeakTable<DbContext, IdleTransactionTimeout> _limits = [];
    private readonly ConditionalWeakTable<DbCommand, IDbContextTransaction> _statements = [];

    /// <summary>Checks a transaction that the application commits itself, or that its save has begun.</summary>
    /// <exception cref="CatgaException">Another node has the role, and the transaction is rolled back.</exception>
    public async ValueTask<InterceptionResult> RequireAsync(
        DbContext? context, DbTransaction transaction, InterceptionResult result)
    {
        if (result.IsSuppressed || (!keyFence.GuardsContext(context) && leaders.FindWork(context) is null))
            return result;

        IdleTransactionTimeout timeout = new(context!);
        _limits.AddOrUpdate(context!, timeout);
        try
        {
            CatgaError? refusal = await keyFence.PassAsync(context!, timeout).ConfigureAwait(false)
                ?? await PassLeaderAsync(context!, timeout, isOfApplication: true).ConfigureAwait(false);
            return refusal is null ? result : throw new CatgaException(refusal);
        }
        catch (Exception failure) when (failure is not DbException)
        {
            await transaction.RollbackAsync().ConfigureAwait(false);
            await ResetSessionAsync(context).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Resets the session settings that <see cref="RequireAsync"/> has changed.</summary>
    public Task ResetSessionAsync(DbContext? context) =>
        context is not null && _limits.TryGetValue(context, out IdleTransactionTimeout? timeout)
        && _limits.Remove(context)
            ? timeout.DisposeAsync().AsTask()
            : Task.CompletedTask;

    /// <summary>Checks the term of the running code, if it has one, as the last statement before a commit.</summary>
    /// <returns>Null if the transaction can be committed.</returns>
    public async ValueTask<CatgaError?> PassLeaderAsync(
        DbContext context, IdleTransactionTimeout timeout, bool isOfApplication) =>
        leaders.FindWork(context) is { } work
        && !await leaderFence.IsLatestAsync(context, work.Term, timeout, isOfApplication).ConfigureAwait(false)
            ? work.Refuse()
            : null;

    public override InterceptionResult<int> SavingChanges(
        DbContextEventData eventData, InterceptionResult<int> result) =>
        SavingChangesAsync(eventData, result).AsTask().GetAwaiter().GetResult();

    // Entity Framework would save a single row without a transaction, and so without the check.
    public override async ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        if (eventData.Context is not { } context)
            return result;

        if (keyFence.GuardsContext(context))
            context.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;

        // An application that turns automatic transactions off has chosen to save in any term.
        if (current.Transaction?.Contains(context) == true || leaders.FindWork(context) is not { } work
            || context.Database is { CurrentTransaction: not null }
                or { AutoTransactionBehavior: AutoTransactionBehavior.Never })
        {
            return result;
        }

        if (CanBeginTransaction(context))
        {
            context.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;
            return result;
        }

        return await leaderFence.IsLatestAsync(work.Term).ConfigureAwait(false) || !context.ChangeTracker.HasChanges()
            ? result
            : throw new CatgaException(work.Refuse());
    }

    // With MultipleActiveResultSets, an application can save while it reads, but no transaction can begin then.
    private static bool CanBeginTransaction(DbContext context) =>
        System.Transactions.Transaction.Current is null
        && System.Transactions.TransactionsDatabaseFacadeExtensions.GetEnlistedTransaction(context.Database) is null
        && !(context.Dialect() is SqlServerDialect
            && SqlServerDialect.HasMars(context.Database.GetDbConnection().ConnectionString));

    /// <summary>Checks <c>ExecuteUpdate</c>, <c>ExecuteDelete</c> and raw SQL without a transaction.</summary>
    /// <remarks>
    /// A statement can wait for a lock until another node leads, so it gets a transaction, whose commit is checked.
    /// Raw SQL may not be allowed in one, so it is checked only before it runs.
    /// </remarks>
    public async Task CheckStatementAsync(DbCommand command, CommandEventData source)
    {
        if (command.Transaction is not null
            || source.CommandSource
                is not (CommandSource.ExecuteUpdate or CommandSource.ExecuteDelete or CommandSource.ExecuteSqlRaw))
        {
            return;
        }

        if (source is { CommandSource: not CommandSource.ExecuteSqlRaw, Context: { } context }
            && (keyFence.GuardsContext(context) || leaders.FindWork(context) is not null)
            && context.Database.AutoTransactionBehavior != AutoTransactionBehavior.Never
            && CanBeginTransaction(context))
        {
            IDbContextTransaction own = await context.Database.BeginTransactionAsync().ConfigureAwait(false);
            _statements.Add(command, own);
            command.Transaction = own.GetDbTransaction();
            return;
        }

        if (await keyFence.PassWithoutTransactionAsync(source.Context).ConfigureAwait(false) is { } refusal)
            throw new CatgaException(refusal);
        if (leaders.FindWork(source.Context) is { } work
            && !await leaderFence.IsLatestAsync(work.Term).ConfigureAwait(false))
        {
            throw new CatgaException(work.Refuse());
        }
    }

    /// <summary>Ends the transaction that <see cref="CheckStatementAsync"/> has begun, if there is one.</summary>
    public async Task EndStatementAsync(DbCommand command, bool hasSucceeded)
    {
        if (!_statements.Remove(command, out IDbContextTransaction? own))
            return;

        await using (own.ConfigureAwait(false))
        {
            if (hasSucceeded)
                await own.CommitAsync().ConfigureAwait(false);
        }
    }
}
