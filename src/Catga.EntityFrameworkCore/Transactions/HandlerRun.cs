using Catga.Cluster;
using Catga.Cluster.Commands;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.Inbox;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>
/// Runs one handler in a transaction. The execution strategy of the context decides whether there are further attempts.
/// </summary>
/// <param name="context">The context of the handler.</param>
/// <param name="parts">The services that all transactions share.</param>
/// <param name="services">The services of the handler's scope.</param>
/// <param name="requestType">The type of the request.</param>
/// <param name="command">The command that the handler runs; null when it runs for another reason.</param>
/// <param name="handler">Calls the handler.</param>
/// <param name="state">The first argument of <paramref name="handler"/>.</param>
internal sealed class HandlerRun<TState, TResponse>(
    DbContext context,
    TransactionParts parts,
    IServiceProvider services,
    Type requestType,
    RunningCommand? command,
    Func<TState, CancellationToken, ValueTask<CatgaResult<TResponse>>> handler,
    TState state)
{
    private const int MaxRepeats = 2;

    private ReplyKey? _key;
    private Func<ValueTask<bool>>? _endRun;
    private (ReplyRow Proof, CatgaResult<TResponse> Result)? _uncertain;

    /// <summary>The reply that is saved together with the changes of the handler.</summary>
    private ReplyRow? _reply;

    /// <summary>Whether the id is new, so that nobody looks for an earlier reply before the handler runs.</summary>
    private bool IsFirst => command?.Recording is { IsFirst: true };

    /// <summary>Whether all successes are equal, so that their reply can be stored before the handler runs.</summary>
    private static bool HasNoResponse => typeof(TResponse) == typeof(Unit);

    internal async Task<CatgaResult<TResponse>> RunAsync(CancellationToken cancellationToken)
    {
        command?.Reach(CommandProgress.InTransaction);
        CatgaResult<TResponse> result = await ExecuteAsync(cancellationToken).ConfigureAwait(false);
        if (result.IsSuccess)
            command?.Reach(CommandProgress.Answered);
        else if (result.Error.Code == ClusterErrorCodes.OutcomeUnknown)
            command?.Reach(CommandProgress.MayHaveChangedData);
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
                        state.Run.AttemptAsync(state.RetriesOnFailure, cancellationToken),
                    static (_, state, cancellationToken) => state.Run.VerifyAsync(cancellationToken),
                    cancellationToken).ConfigureAwait(false);
            }
            catch (Exception failure) when (_uncertain is { } attempt)
            {
                // The strategy verifies only the failures that it repeats, and it can fail to reach the database.
                if (await IsCommittedAsync(cancellationToken).ConfigureAwait(false) is not { } isCommitted)
                    return OutcomeUnknown(attempt.Proof.Id, failure);
                if (isCommitted)
                    return attempt.Result;
                if (repeats == MaxRepeats || !CommitFailure.IsTimeout(failure))
                    throw;
            }
        }
    }

    private async Task<CatgaResult<TResponse>> AttemptAsync(bool canRepeat, CancellationToken cancellationToken)
    {
        (_uncertain, _reply) = (null, null);
        using OtherContexts others =
            new(context, services.GetRequiredService<ScopeContexts>(), parts.Contexts, requestType);
        HandlerTransaction transaction = new(context, services)
        {
            Request = requestType,
            Others = others,
            IsElsewhere = await parts.Served.IsElsewhereAsync(context, cancellationToken).ConfigureAwait(false),
        };
        parts.Current.Enter(transaction);

        // A run of a queue ends in this transaction, unless its row is in another database.
        _endRun = transaction.IsElsewhere ? null : command?.EndRun;
        _key = _endRun is null && command?.Recording is { } recording ? ReplyKey.Of(recording) : null;
        bool isCommitted = false;
        try
        {
            IDbContextTransaction inDatabase = await context.Database
                .BeginTransactionAsync(parts.Options.IsolationLevel, cancellationToken).ConfigureAwait(false);
            transaction.IsInDatabase = true;
            CatgaResult<TResponse> result;
            IdleLimit limit = new(context);
            await using (limit.ConfigureAwait(false))
            await using (inDatabase.ConfigureAwait(false))
            {
                await parts.Database.MarkAsync(context, cancellationToken).ConfigureAwait(false);
                others.Begin();
                result = await FindOrHandleAsync(transaction, cancellationToken).ConfigureAwait(false);
                if (result.IsSuccess)
                {
                    await SaveAsync(transaction, limit, result, canRepeat, cancellationToken).ConfigureAwait(false);
                    result = await CommitAsync(transaction, inDatabase, limit, result, canRepeat).ConfigureAwait(false);
                    isCommitted = result.IsSuccess;
                }
            }

            transaction.IsInDatabase = false;
            if (isCommitted)
                return result;
            context.ChangeTracker.Clear();
            return await StoreRefusalAsync(transaction, result, cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidOperationException failure) when (failure.Message == RelationalStrings.TransactionAlreadyStarted)
        {
            throw SecondTransaction(failure);
        }
        finally
        {
            // Otherwise, the next attempt or the next request of the scope would save what was undone.
            if (!isCommitted)
            {
                context.ChangeTracker.Clear();
                others.Clear();
            }
            transaction.End(isCommitted);
        }
    }

    private async Task<CatgaResult<TResponse>> FindOrHandleAsync(
        HandlerTransaction transaction, CancellationToken cancellationToken)
    {
        await KeyLock.TakeAsync(context, parts.Commands, requestType, cancellationToken).ConfigureAwait(false);
        if (_key is null)
            return await handler(state, cancellationToken).ConfigureAwait(false);

        // If an earlier attempt still runs on the former leader, this call waits for the end of its transaction.
        if (!IsFirst
            && await parts.Replies.BeginAsync(context, CreateBegun(_key), cancellationToken).ConfigureAwait(false)
                is { } earlier)
        {
            command!.Reach(CommandProgress.Answered);
            return parts.Replies.Read<TResponse>(earlier, _key);
        }

        CatgaResult<TResponse> result = await handler(state, cancellationToken).ConfigureAwait(false);
        if (result.IsSuccess && (IsFirst || !HasNoResponse))
            _reply = parts.Replies.Write(_key, result);
        return result;
    }

    private ReplyRow CreateBegun(ReplyKey key) =>
        HasNoResponse ? parts.Replies.Write(key, CatgaResult.Success()) : parts.Replies.CreateRow(key);

    private async Task SaveAsync(
        HandlerTransaction transaction,
        IdleLimit limit,
        CatgaResult<TResponse> result,
        bool canRepeat,
        CancellationToken cancellationToken)
    {
        if (transaction.FailedRequest is { } failed)
        {
            throw new InvalidOperationException(
                $"The changes of {requestType.Name} cannot be saved, because {failed.Name} has failed in the same "
                + $"transaction. Return the error of {failed.Name}, or send it in a service scope of its own.");
        }

        ReplyRow? proof = canRepeat ? parts.Replies.CreateProof(requestType.Name) : null;
        List<ReplyRow> added = proof is null ? [] : [proof];
        EntityEntry<ReplyRow>? begun = null;
        if (_reply is not null && IsFirst)
            added.Add(_reply);
        else if (_reply is not null)
            begun = context.Attach(_reply);

        begun?.Property(reply => reply.Response).IsModified = true;
        await transaction.PrepareCommitAsync(added, limit, cancellationToken).ConfigureAwait(false);
        begun?.State = EntityState.Detached;
        transaction.Others.RequireNoChangesOutside();
        if (proof is not null)
            _uncertain = (proof, result);
    }

    private async Task<CatgaResult<TResponse>> CommitAsync(
        HandlerTransaction transaction,
        IDbContextTransaction inDatabase,
        IdleLimit limit,
        CatgaResult<TResponse> result,
        bool canRepeat)
    {
        if (!await parts.CanCommitAsync(context, limit).ConfigureAwait(false))
            return command?.Withdraw() ?? RunningCommand.LeaderChanged;
        if (_endRun is not null && !await _endRun().ConfigureAwait(false))
            return command!.Withdraw();

        try
        {
            // A cancellation during the commit would leave the outcome open.
            await inDatabase.CommitAsync(CancellationToken.None).ConfigureAwait(false);
            return transaction.IsCommitRefused ? command!.Withdraw() : result;
        }
        catch (Exception failure)
            when (!canRepeat && CommitFailure.IsOpen(failure, context.Database.GetDbConnection()))
        {
            return OutcomeUnknown(inDatabase.TransactionId, failure);
        }
    }

    private InvalidOperationException SecondTransaction(Exception failure) => new(
        $"{failure.Message} {Failures.HasTransaction(requestType)} Remove your own one, or give the "
        + "handler [NotTransactional], and no [Transactional].",
        failure);

    private CatgaError OutcomeUnknown(Guid transactionId, Exception failure) => ClusterErrors.OutcomeUnknown(
        parts.Commands.Current?.CommandId ?? transactionId,
        $"The database has not confirmed the commit: {failure.Message}");

    /// <summary>Whether the last attempt was committed; null when the database does not answer.</summary>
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
        if (_uncertain is not { } attempt)
            return new(successful: false, default);

        bool isCommitted = await parts.Database.RunAsync(
            (other, token) => ReplyStatements.IsCommittedAsync(other, attempt.Proof, token), cancellationToken)
            .ConfigureAwait(false);
        _uncertain = null;
        return new(isCommitted, attempt.Result);
    }

    /// <summary>Stores a refusal that a repeat must get too. The changes of the handler are already undone.</summary>
    private async Task<CatgaResult<TResponse>> StoreRefusalAsync(
        HandlerTransaction transaction, CatgaResult<TResponse> result, CancellationToken cancellationToken)
    {
        if (transaction.FindRefusal(result.Error) is { } reply)
            await parts.Replies.AddAsync(context, reply, cancellationToken).ConfigureAwait(false);
        if (_key is null || command is not { Recording.MayHaveRun: true, HasCertainAnswer: false }
            || !FinalReplies.Contains(result.Error))
        {
            return result;
        }

        // An earlier attempt can still run on the former leader. It must find this refusal, unless it was faster.
        ReplyRow? earlier = await parts.Replies
            .AddAsync(context, parts.Replies.Write(_key, result), cancellationToken).ConfigureAwait(false);
        command.Reach(CommandProgress.Answered);
        return earlier is null ? result : parts.Replies.Read<TResponse>(earlier, _key);
    }
}
