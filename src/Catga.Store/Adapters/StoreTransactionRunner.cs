using Catga.Background;
using Catga.Cluster;
using Catga.Dispatch;
using Catga.Execution;
using Catga.Messaging;
using Catga.Startup;
using Catga.Store.Machine;
using Catga.Store.State;
using Catga.Store.Transactions;

namespace Catga.Store.Adapters;

/// <summary>Runs transactions, and retries them after a conflict unless they may have been committed.</summary>
internal sealed class StoreTransactionRunner(
    StoreLogClient log,
    AmbientStoreTransaction current,
    StoreCapacity capacity,
    IStoreSerializer serializer,
    CommandScope commands,
    RouteCatalog catalog,
    IOptions<StoreOptions> options,
    IOptions<RaftClusterConfiguration> cluster,
    LostMemberCheck lostMembers,
    TimeProvider clock,
    RuntimeWarnings? runtimeWarnings = null)
{
    private readonly ConflictQueue _turns = new();
    private readonly Func<StoreState> _readLatest = () => log.State;

    internal ValueTask<CatgaResult<T>> RunAsync<T>(
        Func<StoreTransaction, CancellationToken, ValueTask<CatgaResult<T>>> work,
        CancellationToken cancellationToken) => RunAsync(request: null, work, cancellationToken);

    /// <summary>Runs the handler of a request, whose response can be a failure too.</summary>
    internal async ValueTask<CatgaResult<T>> RunAsync<T>(
        Type? request,
        Func<StoreTransaction, CancellationToken, ValueTask<CatgaResult<T>>> work,
        CancellationToken cancellationToken)
    {
        // The wait ends early enough for the sender of a forwarded command to get a definite result.
        using ConflictWaiter turn = new(
            _turns, options.Value.MaxTurnDuration, maxWait: cluster.Value.Forwarding.Timeout / 2, clock.Real());
        for (int attempt = 1; ; attempt++)
        {
            await turn.WaitAsync(cancellationToken).ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            if (log.FindRefusal() is { } refusal)
                return refusal;

            StoreTransaction transaction = Begin(turn);
            try
            {
                turn.OnHandlerStarting();
                CatgaResult<T> result = await RunWorkAsync(work, transaction, cancellationToken).ConfigureAwait(false);
                turn.OnHandlerReturned();
                bool hasSucceeded = request is null ? result.IsSuccess : result.FindError(request) is null;
                if (!hasSucceeded)
                    transaction.Undo();
                else
                    transaction.RunChecks();
                if (hasSucceeded && request is not null)
                    CancellationRule.Check(catalog, request, cancellationToken);
                using CommitGracePeriod grace =
                    new(!hasSucceeded || request is null, commands.Leadership?.Lost, cancellationToken);
                bool isLast = attempt >= options.Value.MaxAttempts;

                // After a cancellation, the wait for a turn could use up the grace period.
                ConflictWaiter? next =
                    isLast || transaction.SkipsTurns || cancellationToken.IsCancellationRequested ? null : turn;
                CatgaError? error =
                    await EndAsync(transaction, hasSucceeded, next, grace, cancellationToken).ConfigureAwait(false);
                if (error is null)
                    return result;
                if (error.Code == CatgaErrorCodes.Invalid)
                    throw new InvalidOperationException(error.Message); // See StoreErrors.DuplicateMessage.
                if (error.Code == CatgaErrorCodes.Conflict && isLast)
                    WarnOfConflicts(request);
                if (error.Code != CatgaErrorCodes.Conflict || isLast)
                    return error;
            }
            catch (StoreException exception)
            {
                return exception.Error;
            }
            finally
            {
                await transaction.EndAsync().ConfigureAwait(false);
            }
        }
    }

    private StoreTransaction Begin(ConflictWaiter turn)
    {
        // A nested transaction must not wait for a turn that cannot end without it.
        bool isInOuterTurn = current.Transaction is { IsInTurn: true };
        return new(log.State, serializer, options.Value, lostMembers)
        {
            ReadLatest = _readLatest,
            Sender = current.Enclosing,
            SkipsTurns = isInOuterTurn,
            IsInTurn = isInOuterTurn || turn.IsQueued,
        };
    }

    private void WarnOfConflicts(Type? request)
    {
        if (request is null || options.Value.MaxAttempts == 1)
            return;

        runtimeWarnings?.Warn(
            WarningCode.TooManyConflicts,
            $"The handler of {request.Name} conflicted with other transactions in all its attempts. Set "
            + "Catga:Store:MaxTurnDuration to more than the handler takes, such as 00:00:01, or add [OneAtATime]. "
            + "Otherwise, use more keys, and let no other transaction of the handler change what it has read.");
    }

    // This is a separate method because the value of AmbientStoreTransaction ends with the method that sets it.
    private async ValueTask<CatgaResult<T>> RunWorkAsync<T>(
        Func<StoreTransaction, CancellationToken, ValueTask<CatgaResult<T>>> work,
        StoreTransaction transaction,
        CancellationToken cancellationToken)
    {
        current.Reader = transaction;
        return await work(transaction, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<CatgaError?> EndAsync(
        StoreTransaction transaction, bool hasSucceeded, ConflictWaiter? turn, CommitGracePeriod grace,
        CancellationToken cancellationToken)
    {
        KeyFence? lost = commands.Context.Fence is { } fence ? StoreKeyFences.FindLost(transaction, fence) : null;
        CommitCommand command = transaction.Close(capacity);

        // Confirm before rejecting: a new leader may have read the fence before it applied the newest one.
        CatgaError? error =
            command.WritesNothing ? await ConfirmAsync(command, hasSucceeded, cancellationToken).ConfigureAwait(false)
            : lost is null ? await CommitAsync(command, turn, grace.Token).ConfigureAwait(false)
            : await ConfirmAsync(command, hasSucceeded: true, cancellationToken).ConfigureAwait(false) ?? lost.Refuse();
        if (error?.Code == CatgaErrorCodes.Conflict)
            turn?.OnConflict(command);
        return error;
    }

    /// <summary>Commits a transaction. If this node stops leading, the next leader decides the outcome.</summary>
    private async ValueTask<CatgaError?> CommitAsync(
        CommitCommand command, ConflictWaiter? turn, CancellationToken cancellationToken)
    {
        if (turn is not null && turn.TryYield(command))
        {
            await turn.WaitAsync(cancellationToken).ConfigureAwait(false);
            if (command.FindConflict(log.State[StoreTable.Entries]) is { } conflict)
                return conflict;
        }

        RunningCommand? running = commands.Running;
        CatgaError? error = (await log.ProposeAsync<Unit>(command, running, cancellationToken)
            .ConfigureAwait(false)).Error;

        // From here on, the command's handler must not run again. Its own transaction also makes the result certain.
        if (error is null || error.Code == ClusterErrorCodes.OutcomeUnknown)
            running?.Reach(CommandProgress.MayHaveChangedData);
        return error;
    }

    /// <summary>Checks a transaction that writes nothing, without an entry in the log.</summary>
    private async ValueTask<CatgaError?> ConfirmAsync(
        CommitCommand command, bool hasSucceeded, CancellationToken cancellationToken)
    {
        // The caller of a failed transaction gets the error of the handler, which does not need a check.
        if (!hasSucceeded || (command.Reads.Count == 0 && command.Ranges.Count == 0))
            return null;
        return await log.ConfirmReadAsync(ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false)
            ?? command.FindConflict(log.State[StoreTable.Entries]);
    }
}
