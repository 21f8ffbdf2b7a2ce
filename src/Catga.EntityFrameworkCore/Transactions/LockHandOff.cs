using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Makes the holder of a distributed lock wait for the transaction of the former holder.</summary>
/// <remarks>
/// That transaction can outlast its lock, because its process can pause just before the commit, and because a caller
/// can own it. Each holder therefore inserts a row with the lock's name, and deletes it again. The database blocks the
/// next insert until the transaction has ended, and the table does not grow.
/// </remarks>
internal sealed class LockHandOff(UnitOfWork work)
{
    private readonly ConcurrentQueue<string> _pending = new();

    /// <summary>Waits now if the transaction has begun, and otherwise before its first statement.</summary>
    internal Task AddAsync(string resource, CancellationToken cancellationToken)
    {
        if (!work.Context.IsRelational())
            return Task.CompletedTask;

        _pending.Enqueue(FenceName.Lock + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(resource))));
        return work.State == UnitOfWorkState.Active ? WaitAsync(cancellationToken) : Task.CompletedTask;
    }

    internal async Task WaitAsync(CancellationToken cancellationToken)
    {
        while (_pending.TryDequeue(out string? name))
        {
            try
            {
                await work.Context.TryInsertAsync(new FenceRow { Resource = name, Token = 1 }, cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (Exception failure) when (TransactionBoundary.IsBusy(failure))
            {
                // The handler is reading the rows of a query. Its next statement waits instead.
                _pending.Enqueue(name);
                return;
            }

            await FenceTable.DeleteAsync(work.Context, name, cancellationToken).ConfigureAwait(false);
        }
    }
}
