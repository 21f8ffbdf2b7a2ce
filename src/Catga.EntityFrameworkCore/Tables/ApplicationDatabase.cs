using System.Data.Common;
using System.Runtime.CompilerServices;
using Catga.Background;
using Catga.Telemetry;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Opens the application's <see cref="DbContext"/> for work that belongs to no handler.</summary>
/// <param name="scopes">Creates a scope for each context.</param>
/// <param name="contextType">The type that the application has registered.</param>
/// <param name="sessionTag">Tags the transactions of this process.</param>
/// <param name="options">Specify how long this process may be unresponsive.</param>
/// <param name="logger">Logs outages.</param>
internal sealed class ApplicationDatabase(
    DatabaseScopes scopes,
    Type contextType,
    SessionTag sessionTag,
    IOptions<EntityFrameworkOptions> options,
    WorkLogger<DatabaseOutages> logger) : IDisposable
{
    private readonly ReadOnlyConnectionEvictor _readOnly = new();
    private readonly AsyncLocal<bool> _isRunningOwnWork = new();
    private readonly AsyncLocal<bool> _isFenced = new();

    /// <summary>Whether Catga's statements store work for a leader or a keyed task, and must pass its fence.</summary>
    internal bool IsFenced
    {
        get => _isFenced.Value;
        set => _isFenced.Value = value;
    }

    /// <summary>Whether the caller runs inside <see cref="RunAsync"/>.</summary>
    internal bool IsRunningOwnWork => _isRunningOwnWork.Value;

    internal Type ContextType => contextType;

    internal DatabaseOutages Outages { get; } = new(scopes, contextType, logger);

    /// <summary>The number that identifies this process in the database.</summary>
    internal long Process => sessionTag.Id;

    /// <summary>The server's idle transaction timeout, as read at startup; null if there is none.</summary>
    internal TimeSpan? IdleTransactionTimeout { get; set; }

    /// <summary>Whether a context has the registered type, and runs statements for the application's code.</summary>
    internal bool IsUsedByApplication(DbContext? context) =>
        contextType.IsInstanceOfType(context) && (!IsRunningOwnWork || IsFenced);

    /// <summary>Creates a context that the caller keeps. Disposing the scope also disposes the context.</summary>
    internal AsyncServiceScope Open(out DbContext context) => scopes.Open(contextType, out context);

    /// <summary>Runs a single statement, or work that only reads.</summary>
    internal async Task<T> RunAsync<T>(
        Func<DbContext, CancellationToken, Task<T>> work, CancellationToken cancellationToken)
    {
        _isRunningOwnWork.Value = true;
        try
        {
            AsyncServiceScope scope = Open(out DbContext context);
            await using (scope.ConfigureAwait(false))
                return await work(context, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            await HandleFailureAsync(failure, cancellationToken).ConfigureAwait(false);
            throw;
        }
    }

    public void Dispose() => Outages.Dispose();

    /// <summary>Marks a failure as a possible outage. Discards the pooled connections if they are read-only.</summary>
    internal async Task HandleFailureAsync(Exception failure, CancellationToken cancellationToken)
    {
        if (failure is DbException or { InnerException: DbException })
            failure.Data[IServerOutages.DataKey] = Outages;
        if (!_readOnly.MustEnd(failure))
            return;

        AsyncServiceScope scope = Open(out DbContext context);
        await using (scope.ConfigureAwait(false))
        {
            await ReadOnlyConnectionEvictor.EndAsync(context, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>
    /// Runs work in a separate transaction. After a connection failure, the work can run again, even if the first
    /// attempt was committed. The database ends the transaction if this process is unresponsive for a lease. Inside a
    /// <c>TransactionScope</c> of the application, the work joins that scope.
    /// </summary>
    internal Task<T> RunInTransactionAsync<T>(
        Func<DbContext, CancellationToken, Task<T>> work, CancellationToken cancellationToken) =>
        RunAsync(
            (context, token) => System.Transactions.Transaction.Current is not null
                ? work(context, token)
                : context.Database.CreateExecutionStrategy().ExecuteAsync(
                    (context, work), RunAttemptAsync, verifySucceeded: null, token),
            cancellationToken);

    /// <summary>Tags a transaction, so that a heartbeat can end it if this process freezes or disconnects.</summary>
    internal Task TagAsync(DbContext context, CancellationToken cancellationToken) =>
        sessionTag.TagAsync(context, limits: "", mayWait: true, cancellationToken);

    /// <summary>Sends a batch in a separate transaction, with one more round trip for the commit.</summary>
    /// <returns>False if a statement changed no row, in which case all are rolled back.</returns>
    internal Task<bool> TryChangeAllAsync(
        DbContext context, IReadOnlyList<Statement> changes, CancellationToken cancellationToken) =>
        context.Database.CreateExecutionStrategy().ExecuteAsync(
            async token =>
            {
                IDbContextTransaction transaction =
                    await context.Database.BeginTransactionAsync(token).ConfigureAwait(false);
                await using ConfiguredAsyncDisposable ending = transaction.ConfigureAwait(false);
                await TagAsync(context, token).ConfigureAwait(false);
                string[] limits =
                    context.Dialect().LimitIdleTime(context.Database.GetDbConnection(), options.Value.RelayLease);
                using DbBatch batch =
                    Statement.CreateBatch(context, [.. limits.Select(text => new Statement(text)), .. changes]);
                int[] counts = await Statement.RunAsync(batch, read: null, token).ConfigureAwait(false);
                if (counts.Skip(limits.Length).Contains(0))
                    return false;

                await transaction.CommitAsync(token).ConfigureAwait(false);
                return true;
            },
            cancellationToken);

    private async Task<T> RunAttemptAsync<T>(
        DbContext context,
        (DbContext Context, Func<DbContext, CancellationToken, Task<T>> Work) state,
        CancellationToken cancellationToken)
    {
        state.Context.ChangeTracker.Clear();
        IdleTransactionTimeout timeout = new(state.Context);
        await using ConfiguredAsyncDisposable limited = timeout.ConfigureAwait(false);
        IDbContextTransaction transaction =
            await state.Context.Database.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        await using (transaction.ConfigureAwait(false))
        {
            // The limit alone is not enough, because a session that has received half a batch is not idle.
            string limits =
                await timeout.PrepareAsync(options.Value.RelayLease, cancellationToken).ConfigureAwait(false);
            await sessionTag.TagAsync(state.Context, limits, mayWait: false, cancellationToken).ConfigureAwait(false);

            T result = await state.Work(state.Context, cancellationToken).ConfigureAwait(false);
            await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
            return result;
        }
    }
}
