using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Makes the holder of a distributed lock wait for the transaction of the former holder.</summary>
/// <remarks>
/// That transaction can outlast its lock, because its process can pause just before the commit, and because a caller
/// can own it. Each holder therefore inserts a row with the lock's name, and deletes it again. The database blocks the
/// next insert until the transaction has ended, and the table does not grow.
/// </remarks>
internal sealed class LockHandOff
{
    private readonly UnitOfWork _work;
    private readonly ConcurrentDictionary<string, bool> _pending = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();
    private Task _waiting = Task.CompletedTask;

    internal LockHandOff(UnitOfWork work, TransactionLocks? outer) =>
        (_work, Locks) = (work, new TransactionLocks(outer, AddAsync, TryForget));

    internal TransactionLocks Locks { get; }

    /// <summary>Waits for the former holders of the locks that the handler has acquired since the last call.</summary>
    internal async Task WaitAsync(CancellationToken cancellationToken)
    {
        foreach (string resource in _pending.Keys)
        {
            // Each statement calls this method too.
            if (!_pending.TryRemove(resource, out _))
                continue;

            try
            {
                await PassAsync(resource, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception failure) when (TransactionBoundary.IsBusy(failure))
            {
                // The handler is reading the rows of a query. Its next statement waits instead.
                _pending[resource] = true;
                return;
            }
            catch (Exception failure)
            {
                _work.Doom(failure); // The row must never be committed.
                throw;
            }
        }
    }

    // Waiting now also protects statements that bypass Entity Framework. Parallel tasks would share the connection,
    // so for them, the next statement waits.
    private Task AddAsync(string resource, CancellationToken cancellationToken)
    {
        if (!_work.Context.IsRelational())
            return Task.CompletedTask;

        _pending[resource] = true;
        lock (_lock)
        {
            return _work is { State: UnitOfWorkState.Active, HasCommandReturned: false } && !Locks.HasParallelCallers
                ? _waiting = WaitAsync(cancellationToken)
                : Task.WhenAny(_waiting);
        }
    }

    private bool TryForget(string resource)
    {
        if (_work is not { State: UnitOfWorkState.NotStarted, Messages.Count: 0, Contexts.HaveChanges: false })
            return false;

        _pending.TryRemove(resource, out _);
        return true;
    }

    private async Task PassAsync(string resource, CancellationToken cancellationToken)
    {
        string name = FenceName.Lock + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(resource)));
        using (new AutoSavepointSettingScope(_work.Context, isEnabled: false))
        {
            await _work.Context.InsertAsync([new FenceRow { Resource = name, Token = 1 }], cancellationToken)
                .ConfigureAwait(false);
        }

        await FenceTable.DeleteAsync(_work.Context, name, cancellationToken).ConfigureAwait(false);
    }
}
