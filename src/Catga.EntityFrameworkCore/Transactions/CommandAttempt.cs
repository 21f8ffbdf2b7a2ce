using Catga.Dispatch;
using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.Execution;
using Catga.Startup;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Calls a handler once, and commits its changes together with its reply, or rolls them back.</summary>
/// <param name="work">The unit of work, which has not begun yet.</param>
/// <param name="shared">The services that all transactions share.</param>
/// <param name="command">The command that the handler runs; null when it runs for another reason.</param>
/// <param name="caller">The entities of the caller.</param>
/// <param name="canRepeat">Whether the execution strategy repeats the attempt after a transient error.</param>
internal sealed class CommandAttempt<TResponse>(
    UnitOfWork work, TransactionServices shared, RunningCommand? command, CallerEntitySnapshot caller, bool canRepeat)
{
    private const string Explained = "Catga.Explained";

    private readonly DbContext _context = work.Context;
    private readonly Type _request = work.Request;
    private ReplyKey? _key;
    private Exception? _failure;

    internal required bool IsRepeat { get; init; }

    internal CommitPipeline Commit { get; } = new(work, shared, command, canRepeat);

    /// <summary>The result of the handler. It counts only if the commit succeeds.</summary>
    internal CatgaResult<TResponse> Result { get; private set; }

    /// <summary>The actions to run after the commit.</summary>
    internal List<Func<Task>> Actions => work.Actions;

    /// <summary>Whether the ID is new, so that no lookup of an earlier reply precedes the handler.</summary>
    private bool IsFirstDelivery => command?.Deduplication is { IsFirst: true };

    /// <summary>Whether all successes are equal, so that their reply can be stored before the handler runs.</summary>
    private static bool HasNoResponse => typeof(TResponse) == typeof(Unit);

    /// <summary>Whether a transaction that has not begun can be left out.</summary>
    private bool HasNothingToStore => work is { State: UnitOfWorkState.NotStarted, Messages.Count: 0 }
        && command is null && shared.Commands.Leadership is null && !work.Contexts.HaveChanges;

    internal async Task<CatgaResult<TResponse>> RunAsync(
        Func<CancellationToken, ValueTask<CatgaResult<TResponse>>> handler, CancellationToken cancellationToken)
    {
        shared.Current.Enter(work);
        _key = command?.FindRecording(endsRun: Commit.EndRun is not null) is { } recording
            ? ReplyKey.Of(recording)
            : null;
        CatgaResult<TResponse> result = default;
        try
        {
            using TransactionContexts contexts = work.Contexts;
            contexts.OnJoined = caller.Keep;
            await using (work.ConfigureAwait(false))
                result = await HandleAndCommitAsync(handler, cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidOperationException failure) when (failure.Message == RelationalStrings.TransactionAlreadyStarted)
        {
            throw new InvalidOperationException(
                $"{failure.Message} Catga begins a transaction for {_request.Name}. Remove your own transaction from "
                + $"its handler and from its behaviors, or give the handler [NotTransactional] and no "
                + "[Transactional].",
                failure);
        }
        catch (InvalidOperationException failure)
            when (TransactionBoundary.IsSecondTransaction(failure) && !failure.Data.Contains(Explained))
        {
            throw new InvalidOperationException(
                $"{failure.Message.TrimEnd('.')}. The handler of {_request} already runs in Catga's transaction, so it "
                + "cannot use a TransactionScope or begin a transaction on its connection. Remove it from the handler "
                + "and its behaviors, or give the handler [NotTransactional] and no [Transactional].",
                failure)
            {
                Data = { [Explained] = true },
            };
        }
        catch (Exception failure) when (Commit.ExplainIdleEnd(failure) is { } remedy)
        {
            // Applications catch these types. The message of the driver's own exception cannot be changed.
            shared.RuntimeWarnings?.Warn(WarningCode.IdleTransactionEnded, remedy);
            if (failure is DbUpdateException)
                throw new DbUpdateException(remedy, failure.InnerException);
            if (failure is InvalidOperationException)
                throw new InvalidOperationException(remedy, failure.InnerException);
            throw;
        }
        finally
        {
            bool isCommitted = result.FindError(_request) is null;
            work.NotifyEnded(isCommitted);
            await work.Guards.OnEndedAsync(isCommitted ? TransactionOutcome.Committed : Commit.OutcomeOfFailure)
                .ConfigureAwait(false);
        }

        if (result.FindError(_request) is not { } error)
            return result;

        caller.Restore();
        return await StoreFailedResultAsync(result, error, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Throws an exception if a retry would be unsafe because of effects that were not rolled back.</summary>
    internal void RequireRepeatable()
    {
        if (_request.GetProperties().Any(member => member.PropertyType.IsAssignableTo(typeof(Stream))))
        {
            throw new InvalidOperationException(
                $"{_request.Name} failed with a transient error and is not retried, because its handler may have read "
                + "its stream. Nothing was saved. To allow retries, use a byte array or an IFormFile in the command.",
                _failure);
        }

        if (work.WrittenOutside is { } other)
        {
            throw new InvalidOperationException(
                $"{_request.Name} failed with a transient error and is not retried, because its handler saved a "
                + $"{other.Name} outside the transaction. Use the context from the handler's scope, or add "
                + "[NotTransactional] to the handler.",
                _failure);
        }
    }

    private async Task<CatgaResult<TResponse>> HandleAndCommitAsync(
        Func<CancellationToken, ValueTask<CatgaResult<TResponse>>> handler, CancellationToken cancellationToken)
    {
        try
        {
            if (work.IsEnlisted || (IsRepeat && !caller.IsEmpty) || !shared.Inspector.BeginsLate(_request))
                await work.RequireAsync(cancellationToken).ConfigureAwait(false);

            // The attempt before may have failed because another transaction has changed a row of the caller.
            if (IsRepeat)
                await work.Contexts.ReloadAsync(keepsVersioned: true, cancellationToken).ConfigureAwait(false);

            Result = await FindOrHandleAsync(handler, cancellationToken).ConfigureAwait(false);
            if (Result.FindError(_request) is not null)
                return Result;

            CancellationRule.Check(shared.Catalog, _request, cancellationToken);
            if (HasNothingToStore)
                return Result;

            return await Commit.RunAsync(Result.Value, cancellationToken).ConfigureAwait(false) ?? Result;
        }
        catch (Exception failure)
        {
            if (work is { IsEnlisted: false, WrittenOutside: null, State: not UnitOfWorkState.Committing }
                && DatabaseOutages.IsLostConnection(failure))
            {
                Failures.MarkUnavailable(failure);
            }

            work.Doom(_failure = failure);
            throw;
        }
    }

    private async Task<CatgaResult<TResponse>> FindOrHandleAsync(
        Func<CancellationToken, ValueTask<CatgaResult<TResponse>>> handler, CancellationToken cancellationToken)
    {
        await KeyLock.TakeAsync(work, shared.Commands, _request, cancellationToken).ConfigureAwait(false);
        if (_key is null)
            return await handler(cancellationToken).ConfigureAwait(false);

        if (!IsFirstDelivery)
        {
            // If an earlier attempt still runs on the former leader, this waits for the end of its transaction.
            await work.RequireAsync(cancellationToken).ConfigureAwait(false);
            ReplyRow begun =
                HasNoResponse ? shared.Replies.Write(_key, CatgaResult.Success()) : shared.Replies.CreateRow(_key);
            ReplyRow? earlier =
                await shared.Replies.FindAlternateAsync(_context, _key, cancellationToken).ConfigureAwait(false)
                ?? await shared.Replies.BeginAsync(_context, begun, cancellationToken).ConfigureAwait(false);
            if (earlier is not null)
            {
                command!.Reach(CommandProgress.Answered);
                return shared.Replies.Read<TResponse>(earlier, _key);
            }
        }

        CatgaResult<TResponse> result = await handler(cancellationToken).ConfigureAwait(false);
        if (result.FindError(_request) is not null)
            return result;

        command!.CheckSuccess?.Invoke();
        if (IsFirstDelivery || !HasNoResponse)
            work.Replies.Add(_key, result, isNew: IsFirstDelivery);
        return result;
    }

    /// <summary>Stores a failed result for duplicates. The handler's changes are already rolled back.</summary>
    private async Task<CatgaResult<TResponse>> StoreFailedResultAsync(
        CatgaResult<TResponse> result, CatgaError error, CancellationToken cancellationToken)
    {
        await work.Replies.StoreFailedResultAsync(result, cancellationToken).ConfigureAwait(false);
        if (_key is null || command is not { HasCertainResult: false } || !command.RecordsError(error))
            return result;

        // An earlier attempt may still run on the former leader. It must find this reply, unless it was faster.
        ReplyRow? earlier = await shared.Replies
            .AddAsync(_context, shared.Replies.Write(_key, result), cancellationToken).ConfigureAwait(false);
        command.Reach(CommandProgress.Answered);
        return earlier is null ? result : shared.Replies.Read<TResponse>(earlier, _key);
    }
}
