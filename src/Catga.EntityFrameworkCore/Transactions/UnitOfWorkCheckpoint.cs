using Catga.EntityFrameworkCore.Contexts;
using Catga.EntityFrameworkCore.Tables;
using Catga.Outbox;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>
/// A point to which a unit of work can roll back its rows, entities, messages, replies and actions.
/// <paramref name="attempt"/> is the attempt inside a command's behaviors, whose savepoint ends with that command. It
/// is null for a nested command.
/// </summary>
internal sealed class UnitOfWorkCheckpoint(UnitOfWork work, Type request, HandlerAttempt? attempt)
{
    private readonly bool _isPartOfCommit = work.HasCommandReturned;
    private Savepoint? _savepoint;
    private int _number;

    internal CallerEntitySnapshot Entities { get; } = work.CreateSnapshot(request, attempt?.Request);

    /// <summary>Called if the unit of work rolls back to this checkpoint.</summary>
    internal Action? OnUndone { get; set; }

    private bool IsAttempt => attempt is not null;

    /// <summary>Runs a handler, and rolls back to the checkpoint if it throws or returns an error.</summary>
    internal async Task<CatgaResult<TResponse>> RunAsync<TResponse>(
        Func<CancellationToken, ValueTask<CatgaResult<TResponse>>> handler, CancellationToken cancellationToken)
    {
        if (!IsAttempt)
            await work.RequireAsync(cancellationToken).ConfigureAwait(false);
        foreach (DbContext context in work.Contexts.Members)
            Entities.Keep(context);
        work.Contexts.OnJoined += Entities.Keep;
        OnUndone += work.Scope.DetachedEntities?.CreateSavepoint();
        UnitOfWork.CheckpointState saved = work.Enter(request, IsAttempt);
        _number = work.SavepointNumbers.Take();
        bool hasFailed = false;
        Exception? failure = null;
        try
        {
            // An attempt runs even if it is cancelled, and does not take a connection before its handler needs one.
            await work.WhenStartedAsync(() => SetAsync(IsAttempt ? CancellationToken.None : cancellationToken))
                .ConfigureAwait(false);
            hasFailed = true;
            CatgaResult<TResponse> result = await handler(cancellationToken).ConfigureAwait(false);
            if (result.FindError(request) is not null)
                return result;

            if (!IsAttempt)
            {
                await work.RequireAsync(cancellationToken).ConfigureAwait(false);
                await _savepoint!.ReleaseAsync().ConfigureAwait(false);
            }

            hasFailed = false;
            return result;
        }
        catch (Exception thrown)
        {
            failure = thrown;
            if (!hasFailed)
                work.RecordError(thrown);
            throw;
        }
        finally
        {
            Entities.Dispose();
            work.Contexts.OnJoined -= Entities.Keep;
            bool isUndone = hasFailed && CanUndo();
            work.Leave(saved, isUndone);
            if (isUndone)
                await UndoAsync(failure).ConfigureAwait(false);
            work.SavepointNumbers.Return(_number);
        }
    }

    private async Task SetAsync(CancellationToken cancellationToken)
    {
        if (!Savepoint.IsSupported(work.Context))
            return;

        await work.PrepareSavepointAsync(cancellationToken).ConfigureAwait(false);
        string name = $"catga_{work.Boundary.Depth}_{_number}";
        _savepoint = await Savepoint.CreateAsync(work.Context, name, mayWait: IsAttempt, cancellationToken)
            .ConfigureAwait(false);
    }

    private bool CanUndo()
    {
        // A behavior can stop waiting for its handler, and the context then belongs to the caller again.
        if (work.State is UnitOfWorkState.Committing or UnitOfWorkState.Ended
            || (IsAttempt && work.HasCommandReturned && !_isPartOfCommit))
        {
            return false;
        }

        if ((_savepoint is not null || !work.Boundary.HasBegun) && attempt is not { HasOverlapped: true })
            return true;

        work.Guards.Get<FailedAttemptGuard>().Record(request);
        return false;
    }

    private async Task UndoAsync(Exception? failure)
    {
        try
        {
            Entities.Restore(failure);
            OnUndone?.Invoke();
            if (_savepoint is not null)
            {
                await (IsAttempt ? _savepoint.RollBackWithoutReleaseAsync() : _savepoint.RollBackAsync())
                    .ConfigureAwait(false);
            }
        }
        catch (Exception refusal)
        {
            // The whole transaction is gone. The application can catch the first error, but cannot continue after it.
            work.Doom(failure ?? refusal);
        }
    }
}
