using System.Data.Common;
using System.Runtime.ExceptionServices;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.Execution;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>
/// Runs one handler in a transaction. The execution strategy of the context decides whether there are further attempts.
/// <paramref name="command"/> is null if the handler is not running a command. <paramref name="state"/>
/// is the first argument of <paramref name="handler"/>.
/// </summary>
internal sealed class ExecutionStrategyRunner<TState, TResponse>(
    DbContext context,
    TransactionServices shared,
    IServiceProvider services,
    ScopeContexts contexts,
    Type requestType,
    RunningCommand? command,
    Func<TState, CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
    TState state) : IDisposable
{
    private const int MaxRepeats = 2;

    // These are read before the first await, when a task that the sender starts next cannot have changed any.
    private readonly DbContext[] _changedBySender = contexts.All is [var only] && ReferenceEquals(only, context)
        ? []
        : [.. contexts.All.Where(other => !ReferenceEquals(other, context) && ContextInspection.HasIdleChanges(other))];

    private CommandAttempt<TResponse>? _attempt;
    private (AggregateException Failure, Exception Cause)? _wrappedFailure;

    /// <summary>The request; null for an event.</summary>
    internal required object? Request { get; init; }

    internal CallerEntitySnapshot Caller { get; } = new(requestType, contexts);

    /// <summary>Whether the command is new work. Queues limit their own, and begun work must be able to end.</summary>
    private bool MayBeRefused =>
        shared.Commands.Context is { Transaction: null, IsDelivery: false, IsAfterCommit: false }
        && !shared.Inspector.BeginsLate(requestType);

    public void Dispose() => Caller.Dispose();

    internal async Task<CatgaResult<TResponse>> RunAsync(CancellationToken cancellationToken)
    {
        bool isEnlisted = CallerTransactionTracker.ExistsIn(context);
        command?.Reach(isEnlisted ? CommandProgress.MayHaveChangedData : CommandProgress.InTransaction);
        if (!isEnlisted && MayBeRefused && shared.Slots.IsOverloaded(context))
        {
            return CatgaError.Unavailable(
                $"{requestType.Name} was not executed, because too many commands are waiting for the database.");
        }

        if (isEnlisted)
            shared.LostChanges.WatchScope(requestType);
        else if (context.Database.CreateExecutionStrategy().RetriesOnFailure)
            Caller.Request = Request;

        Caller.Keep(context);
        CatgaResult<TResponse> result;
        try
        {
            // Only the caller can repeat its own transaction.
            result = await (isEnlisted
                ? AttemptAsync(isEnlisted, canRepeat: false, cancellationToken)
                : ExecuteAsync(cancellationToken)).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            Caller.Restore(failure);
            await ReloadConflictsAsync(failure, cancellationToken).ConfigureAwait(false);
            throw;
        }

        if (result.Error?.Code == ClusterErrorCodes.OutcomeUnknown)
            command?.Reach(CommandProgress.MayHaveChangedData);
        if (result.FindError(requestType) is not null)
            return result;

        if (!isEnlisted)
            command?.Reach(CommandProgress.Answered);
        await shared.Actions.RunOrPassOnAsync(context, _attempt!.Actions).ConfigureAwait(false);
        return result;
    }

    private async Task<CatgaResult<TResponse>> ExecuteAsync(CancellationToken cancellationToken)
    {
        for (int repeats = 0; ; repeats++)
        {
            IExecutionStrategy strategy = context.Database.CreateExecutionStrategy();
            try
            {
                return await strategy.ExecuteAsync(
                    (Run: this, strategy.RetriesOnFailure),
                    static (_, state, cancellationToken) =>
                        state.Run.AttemptForStrategyAsync(state.RetriesOnFailure, cancellationToken),
                    static (_, state, cancellationToken) => state.Run.VerifyAsync(cancellationToken),
                    cancellationToken).ConfigureAwait(false);
            }
            catch (Exception failure) when (ReferenceEquals(failure, _wrappedFailure?.Cause))
            {
                ExceptionDispatchInfo.Throw(_wrappedFailure!.Value.Failure);
            }
            catch (Exception failure) when (_attempt?.Commit.Marker is { } marker)
            {
                // The strategy verifies only the failures that it retries, and it may fail to reach the database.
                if (await IsCommittedAsync(cancellationToken).ConfigureAwait(false) is not { } isCommitted)
                {
                    Caller.Restore();
                    return _attempt.Commit.OutcomeUnknown(marker.Id, failure);
                }

                if (isCommitted)
                    return _attempt.Result;
                if (repeats == MaxRepeats || !CommitFailureClassifier.IsTimeout(failure))
                    throw;
            }
        }
    }

    // The publisher wraps the errors of event handlers, so the strategy would not recognize a transient one.
    private async Task<CatgaResult<TResponse>> AttemptForStrategyAsync(
        bool canRepeat, CancellationToken cancellationToken)
    {
        try
        {
            return await AttemptAsync(isEnlisted: false, canRepeat, cancellationToken).ConfigureAwait(false);
        }
        catch (AggregateException failure) when (canRepeat && _attempt is { Commit.Marker: null }
            && failure.Flatten().InnerExceptions is [var cause, ..]
            && cause is DbException or { InnerException: DbException })
        {
            _wrappedFailure = (failure, cause);
            ExceptionDispatchInfo.Throw(cause);
            throw;
        }
    }

    private async Task<CatgaResult<TResponse>> AttemptAsync(
        bool isEnlisted, bool canRepeat, CancellationToken cancellationToken)
    {
        if (isEnlisted && !Savepoint.IsSupported(context))
        {
            throw new InvalidOperationException(
                $"{requestType.Name} cannot run in its caller's transaction, because this connection has no "
                + "savepoints. Turn off MultipleActiveResultSets, or add [NotTransactional] to the handler.");
        }

        bool isRepeat = _attempt is not null;
        _attempt?.RequireRepeatable();
        if (isRepeat)
            Caller.Restore(isRetry: true);

        TransactionBoundary boundary = isEnlisted
            ? new EnlistedBoundary(context, shared.Current.Transaction)
            : new OwnedBoundary(context, shared);
        UnitOfWork work = new(boundary, shared, services, requestType)
        {
            UsesOtherDatabase =
                await shared.Primary.IsOtherDatabaseAsync(context, cancellationToken).ConfigureAwait(false),
        };
        work.Contexts.Track(_changedBySender);
        _attempt = new(work, shared, command, Caller, canRepeat) { IsRepeat = isRepeat };
        return await _attempt.RunAsync(token => handler(state, token), cancellationToken).ConfigureAwait(false);
    }

    // Without a reload, a caller that sends the command again would get the same conflict forever.
    private async Task ReloadConflictsAsync(Exception failure, CancellationToken cancellationToken)
    {
        if (failure is not DbUpdateConcurrencyException { Entries: [var first, ..] conflicts } || Caller.IsEmpty
            || !ScopeContexts.IsAlive(first.Context))
        {
            return;
        }

        IEnumerable<EntityEntry> stale = first.Context.ChangeTracker.Entries()
            .Where(entry => conflicts.Any(conflict => ReferenceEquals(conflict.Entity, entry.Entity)));
        await EntityReloader.ReloadAsync(stale, takesToken: static _ => true, cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Whether the last attempt was committed; null when the database does not respond.</summary>
    private async Task<bool?> IsCommittedAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await VerifyAsync(cancellationToken).ConfigureAwait(false)).IsSuccessful;
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Finds out whether the last attempt was committed before its connection failed.</summary>
    private async Task<ExecutionResult<CatgaResult<TResponse>>> VerifyAsync(CancellationToken cancellationToken)
    {
        if (_attempt?.Commit.Marker is not { } marker)
            return new(successful: false, default);

        bool isCommitted = await shared.Database.RunAsync(
            (other, token) => ReplyStatements.IsCommittedAsync(other, marker, token), cancellationToken)
            .ConfigureAwait(false);
        _attempt.Commit.Marker = null;
        return new(isCommitted, _attempt.Result);
    }
}
