using System.Data.Common;
using System.Runtime.CompilerServices;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Checks before a commit that the running code still owns its key, and that its node still leads.</summary>
internal sealed class CommitFenceInterceptor(
    CommandScope commands,
    CurrentTransaction current,
    ApplicationDatabase database,
    KeyedTaskCommitFence keyFence,
    IServiceProvider services,
    RuntimeWarnings? runtimeWarnings = null) : SaveChangesInterceptor
{
    private readonly ConditionalWeakTable<DbContext, IdleTransactionTimeout> _limits = [];
    private readonly bool _shouldWarn = new WarningFilter(services).Allows(WarningCode.LateLeaderCommit);

    // Creating the engine opens a context, which needs this interceptor, so resolve it lazily.
    private readonly Lazy<ITransactionFence?> _leader =
        new(services.GetService<ITransactionFence>, LazyThreadSafetyMode.PublicationOnly);

    /// <summary>Checks a transaction that the application commits itself, or that its save has begun.</summary>
    /// <exception cref="CatgaException">Another node has the role, and the transaction is rolled back.</exception>
    public async ValueTask<InterceptionResult> RequireAsync(
        DbContext? context, DbTransaction transaction, InterceptionResult result)
    {
        if (result.IsSuppressed || (!keyFence.GuardsContext(context) && FindWork(context) is null))
            return result;

        IdleTransactionTimeout timeout = new(context!);
        _limits.AddOrUpdate(context!, timeout);
        try
        {
            CatgaError? refusal = await keyFence.PassAsync(context!, timeout).ConfigureAwait(false)
                ?? await PassLeaderAsync(context!, timeout).ConfigureAwait(false);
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
    /// <exception cref="InvalidOperationException">The application has made the warning an error.</exception>
    public async ValueTask<CatgaError?> PassLeaderAsync(DbContext context, IdleTransactionTimeout timeout)
    {
        if (FindWork(context) is not { } work)
            return null;

        LeadershipChange change = _leader.Value is { KnowsLeader: true } leader
            ? await leader.FindLeadershipChangeAsync(context, work.Term.Term, timeout).ConfigureAwait(false)
            : await IsLateAsync(work).ConfigureAwait(false) ? LeadershipChange.Unknown : LeadershipChange.None;
        if (change == LeadershipChange.Takeover && !work.HasEnded)
            return work.Refuse();
        if (change != LeadershipChange.None)
            WarnOfLateCommit(work, change);
        return null;
    }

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
        if (current.Transaction?.Contains(context) == true || FindWork(context) is not { } work
            || context.Database.CurrentTransaction is not null)
        {
            return result;
        }

        if (_leader.Value is { KnowsLeader: true } && CanBeginTransaction(context))
            context.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;
        else if (await IsLateAsync(work).ConfigureAwait(false) && context.ChangeTracker.HasChanges())
            WarnOfLateCommit(work, LeadershipChange.Unknown);
        return result;
    }

    // With MultipleActiveResultSets, an application can save while it reads, but no transaction can begin then.
    private static bool CanBeginTransaction(DbContext context) =>
        context.Database.AutoTransactionBehavior != AutoTransactionBehavior.Never
        && System.Transactions.Transaction.Current is null
        && !(context.Dialect() is SqlServerDialect
            && SqlServerDialect.HasMars(context.Database.GetDbConnection().ConnectionString));

    private async ValueTask<bool> IsLateAsync(LeaderWork work) =>
        _shouldWarn && !await work.Term.IsHeldAsync().ConfigureAwait(false);

    private LeaderWork? FindWork(DbContext? context) =>
        commands.LeaderWork is { } work && database.IsUsedByApplication(context) ? work : null;

    // A correct program can commit in each of these cases, so only the application can make them errors.
    private void WarnOfLateCommit(LeaderWork work, LeadershipChange change) => runtimeWarnings?.Warn(
        WarningCode.LateLeaderCommit,
        $"The leadership term of {work.Name} had ended when it saved changes, which can overwrite those of the next "
        + "leader. "
        + (work.HasEnded ? "It had returned and left work running. Await that work."
            : change == LeadershipChange.HandOver ? "Stop the work sooner, or raise Cluster:HandOverTimeout."
            : "Call CheckFenceAsync in the transaction that saves."));
}
