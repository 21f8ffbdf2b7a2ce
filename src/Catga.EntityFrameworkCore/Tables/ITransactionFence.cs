using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Refuses what a former leader has written, at the last moment before the transaction is committed.</summary>
internal interface ITransactionFence
{
    /// <summary>Checks whether a transaction can be committed, which is its next statement.</summary>
    /// <param name="context">The context of the transaction.</param>
    /// <param name="limit">Ends the transaction if this process freezes before the commit.</param>
    /// <param name="cancellationToken">Cancelled when the caller stops waiting.</param>
    /// <returns>False when another node has become the leader, so that the transaction must be undone.</returns>
    ValueTask<bool> IsOpenAsync(DbContext context, IdleLimit limit, CancellationToken cancellationToken);
}
