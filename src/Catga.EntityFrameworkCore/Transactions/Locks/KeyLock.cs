using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Transactions;

/// <summary>Serializes the transactions of <c>[OneAtATime]</c> handlers with the same key across replicas.</summary>
/// <remarks>
/// A transaction updates a row in the fence table, which stays locked until the transaction ends. Unlike an advisory
/// lock, this works on every database, and rejects a transaction whose snapshot predates the previous holder's commit.
/// </remarks>
internal static class KeyLock
{
    // Keys share rows, so that the table does not grow. All releases must choose the same row for a key.
    private const int Rows = 16_384;

    /// <summary>Waits for the key of the running handler, if it has one, and reloads what was read before.</summary>
    internal static async Task TakeAsync(
        UnitOfWork transaction, CommandScope commands, Type messageType, CancellationToken cancellationToken)
    {
        if (commands.Context.HeldLock?.KeyToLock(messageType) is not { } key)
            return;

        uint row = BinaryPrimitives.ReadUInt32BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(key))) % Rows;
        string name = $"{FenceName.KeyLock}{row}";
        await transaction.WriteAsync(each => LockAsync(each, name, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        await transaction.Contexts.ReloadAsync(keepsVersioned: false, cancellationToken).ConfigureAwait(false);
    }

    private static async Task<bool> LockAsync(DbContext context, string row, CancellationToken cancellationToken)
    {
        if (BatchTable.Find(context, typeof(FenceRow)) is not { IsUnmodified: true } fences
            || new BatchingCapabilities(context).HasOtherInterceptors)
        {
            return await FenceTable.EnterAsync(context, row, new(1), cancellationToken).ConfigureAwait(false) is null;
        }

        Statement locking =
            fences.Create(((IBatchDialect)context.Dialect()).LockFence, (nameof(FenceRow.Resource), row));
        return await Statement.SendAsync(context, [locking], read: null, cancellationToken).ConfigureAwait(false)
            is [1];
    }
}
