using Catga.EntityFrameworkCore.Contexts;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>A point to which a unit of work can return: its rows, entities, messages, replies and actions.</summary>
internal sealed class Checkpoint(UnitOfWork work, Type request)
{
    private readonly CallerState _entities = work.CreateSnapshot(request);
    private UnitOfWork.Position _position;
    private Savepoint? _savepoint;

    /// <summary>Runs a handler, and returns to the checkpoint if it throws an exception or returns an error.</summary>
    internal async Task<CatgaResult<TResponse>> RunAsync<TResponse>(
        Func<CancellationToken, ValueTask<CatgaResult<TResponse>>> handler, CancellationToken cancellationToken)
    {
        await work.RequireAsync(cancellationToken).ConfigureAwait(false);
        foreach (DbContext context in work.Others.Members)
            _entities.Keep(context);
        work.Others.Joined += _entities.Keep;
        _position = work.Enter(request);
        Exception? failure = null;
        try
        {
            await work.PrepareSavepointAsync(cancellationToken).ConfigureAwait(false);
            _savepoint = await Savepoint.CreateAsync(work.Context, cancellationToken).ConfigureAwait(false);
            CatgaResult<TResponse> result = await handler(cancellationToken).ConfigureAwait(false);
            if (result.FindError(request) is null)
            {
                await work.RequireAsync(cancellationToken).ConfigureAwait(false);
                await _savepoint.ReleaseAsync().ConfigureAwait(false);
                _savepoint = null;
            }

            return result;
        }
        catch (Exception thrown)
        {
            failure = thrown;
            throw;
        }
        finally
        {
            await EndAsync(failure).ConfigureAwait(false);
        }
    }

    private async Task EndAsync(Exception? failure)
    {
        _entities.Dispose();
        work.Others.Joined -= _entities.Keep;
        work.Leave(_position, isUndone: _savepoint is not null);
        if (_savepoint is null)
            return;

        try
        {
            _entities.Restore(failure);
            await _savepoint.RollBackAsync().ConfigureAwait(false);
        }
        catch (Exception refusal)
        {
            // The whole transaction is gone. The sender can catch the first error, but cannot continue after it.
            work.Doom(failure ?? refusal);
        }
    }
}
