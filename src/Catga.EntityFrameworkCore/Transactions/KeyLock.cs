using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Lets the transactions of handlers with <c>[OneAtATime]</c> wait for each other on all replicas.</summary>
/// <remarks>
/// A transaction changes a row of the fences, and the database holds it until that transaction ends. Unlike an advisory
/// lock, this works on each database, and refuses a transaction whose snapshot is older than that of the one before.
/// </remarks>
internal static class KeyLock
{
    // Keys share rows, so that the table does not grow. All releases must choose the same row for a key.
    private const int Rows = 16_384;

    /// <summary>Waits for the key of the running handler, if it has one, and reloads what was read before.</summary>
    internal static async Task TakeAsync(
        UnitOfWork transaction, CommandScope commands, Type messageType, CancellationToken cancellationToken)
    {
        if (commands.Context.Turn?.KeyToLock(messageType) is not { } key)
            return;

        uint row = BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(key))) % Rows;
        await transaction.WriteAsync(each => LockAsync(each, $"catga/key/{row}", cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        await transaction.Others.ReloadAsync(keepsVersioned: false, cancellationToken).ConfigureAwait(false);
    }

    private static async Task<bool> LockAsync(DbContext context, string row, CancellationToken cancellationToken)
    {
        if (BatchTable.Find(context, typeof(FenceRow)) is not { IsPlain: true } fences
            || BatchedCommit.HasOtherInterceptors(context))
        {
            return await FenceTable.EnterAsync(context, row, new(1), cancellationToken).ConfigureAwait(false) is null;
        }

        Statement locking = fences.Create(((IBatches)context.Dialect()).LockFence, (nameof(FenceRow.Resource), row));
        return await Statement.SendAsync(context, [locking], read: null, cancellationToken).ConfigureAwait(false)
            is [1];
    }
}
