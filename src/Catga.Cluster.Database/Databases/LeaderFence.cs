using System.Data.Common;
using Catga.Cluster.Database.Leases;
using Catga.Cluster.Engines;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.Cluster.Database.Databases;

/// <summary>Makes the database reject the commits of a leader that was replaced without noticing it.</summary>
/// <remarks>
/// A commit holds a shared lock on the leader's row, so the next leader waits for it. A tenant database has no such
/// row, so the main database is checked instead, and a process pause right after that check goes undetected.
/// </remarks>
/// <param name="engine">The engine. A test can replace it, and then the database does not know the leader.</param>
/// <param name="policy">Limits how long a frozen leader can block the next one.</param>
/// <param name="database">The main database.</param>
internal sealed class LeaderFence(IClusterEngine engine, LeaseAcquisitionPolicy policy, ApplicationDatabase database)
    : ITransactionFence
{
    public bool KnowsLeader => engine is LeaseEngine;

    private LeaseEngine Leases => (LeaseEngine)engine;

    public async ValueTask<bool> IsOpenAsync(DbContext context, long term, IdleTransactionTimeout timeout)
    {
        if (await HoldsAsync(context, term, timeout).ConfigureAwait(false)
            || (engine.Leadership?.Term == term && await FindNewestAsync().ConfigureAwait(false) == term))
        {
            return true;
        }

        Leases.OnCommitRejected(term);
        return false;
    }

    public async ValueTask<LeadershipChange> FindLeadershipChangeAsync(
        DbContext context, long term, IdleTransactionTimeout timeout)
    {
        if (await TryHoldAsync(context, term, timeout).ConfigureAwait(false))
            return LeadershipChange.None;

        // A tenant's changes must not depend on the main database, so the engine's term is used if that is down.
        long newest = await FindNewestAsync().ConfigureAwait(false) ?? engine.Status.Term;
        return newest <= term || Leases.TermHistory.AreConsecutive(term, newest) ? LeadershipChange.None
            : Leases.TermHistory.IsReleased(term) ? LeadershipChange.HandOver
            : LeadershipChange.Takeover;
    }

    /// <summary>Returns the newest term in the main database; null if it has none or cannot be read.</summary>
    private async Task<long?> FindNewestAsync()
    {
        Task<long?> reading = FenceTable.FindInMainDatabaseAsync(database, LeaseRecord.Leader);
        await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return reading.IsCompletedSuccessfully ? await reading.ConfigureAwait(false) : null;
    }

    private async Task<bool> HoldsAsync(DbContext context, long term, IdleTransactionTimeout timeout)
    {
        string idleLimit = await timeout.PrepareAsync(policy.MaxIdleTime, CancellationToken.None).ConfigureAwait(false);
        return await FenceTable.HoldsAsync(context, LeaseRecord.Leader, new(term), idleLimit, CancellationToken.None)
            .ConfigureAwait(false);
    }

    // The statement fails if the transaction is read-only, or its database lacks the table. The transaction must
    // survive that, and the rollback throws if it has not.
    private async Task<bool> TryHoldAsync(DbContext context, long term, IdleTransactionTimeout timeout)
    {
        if (!Savepoint.IsSupported(context))
            return false;

        Savepoint savepoint = await Savepoint.CreateAsync(context, "catga_fence", mayWait: true, CancellationToken.None)
            .ConfigureAwait(false);
        try
        {
            return await HoldsAsync(context, term, timeout).ConfigureAwait(false);
        }
        catch (DbException)
        {
            await savepoint.RollBackAsync().ConfigureAwait(false);
            return false;
        }
    }
}
