using System.Data.Common;
using Catga.Cluster;
using Microsoft.EntityFrameworkCore;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Makes the database reject the commits of a leader that was replaced without noticing it.</summary>
/// <remarks>
/// A commit holds a shared lock on the leader's row, so the next leader waits for it. A tenant database has no such
/// row, so the main database is checked instead, and a process pause right after that check goes undetected.
/// </remarks>
internal sealed class LeaderFence(LeaderEpochs epochs, ApplicationDatabase database)
{
    /// <summary>Checks that the term of a command is the newest. The commit must be the next statement.</summary>
    internal async ValueTask<bool> IsOpenAsync(DbContext context, LeadershipTerm term, IdleTransactionTimeout timeout)
    {
        if (epochs.Find(term) is not { } epoch)
            return await term.IsHeldAsync().ConfigureAwait(false);

        if (await HoldsAsync(context, epoch, timeout).ConfigureAwait(false)
            || (await term.IsHeldAsync().ConfigureAwait(false)
                && await FindNewestAsync().ConfigureAwait(false) == epoch))
        {
            return true;
        }

        epochs.OnCommitRejected(term);
        return false;
    }

    /// <summary>Checks that no other node has led since a term. The commit must be the next statement.</summary>
    /// <param name="context">The context of the transaction.</param>
    /// <param name="term">The term in which the work began.</param>
    /// <param name="timeout">Ends the transaction if this process freezes before the commit.</param>
    /// <param name="isOfApplication">
    /// Whether the application began the transaction, which can then be read-only, or lack the tables of Catga.
    /// </param>
    internal async ValueTask<bool> IsLatestAsync(
        DbContext context, LeadershipTerm term, IdleTransactionTimeout timeout, bool isOfApplication) =>
        (epochs.Find(term) is { } epoch
            && await (isOfApplication ? TryHoldAsync(context, epoch, timeout) : HoldsAsync(context, epoch, timeout))
                .ConfigureAwait(false))
        || await IsLatestInMainDatabaseAsync(term).ConfigureAwait(false);

    /// <summary>Checks the same for a statement without a transaction, which can take no lock.</summary>
    internal async ValueTask<bool> IsLatestAsync(LeadershipTerm term) =>
        await term.IsHeldAsync().ConfigureAwait(false) || await IsLatestInMainDatabaseAsync(term).ConfigureAwait(false);

    private async ValueTask<bool> IsLatestInMainDatabaseAsync(LeadershipTerm term)
    {
        // A tenant's changes must not depend on the main database, so the engine decides if that is down.
        if (epochs.Find(term) is not { } epoch || await FindNewestAsync().ConfigureAwait(false) is not { } newest)
            return await term.IsHeldAsync().ConfigureAwait(false);
        if (newest <= epoch || epochs.History.AreConsecutive(epoch, newest))
            return true;

        epochs.OnCommitRejected(term);
        return false;
    }

    /// <summary>Returns the newest epoch in the main database; null if it has none or cannot be read.</summary>
    private async Task<long?> FindNewestAsync()
    {
        Task<long?> reading = FenceTable.FindInMainDatabaseAsync(database, FenceName.Leader);
        await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return reading.IsCompletedSuccessfully ? await reading.ConfigureAwait(false) : null;
    }

    private async Task<bool> HoldsAsync(DbContext context, long epoch, IdleTransactionTimeout timeout)
    {
        string idleLimit = await timeout.PrepareAsync(epochs.MaxIdleTime, CancellationToken.None).ConfigureAwait(false);
        return await FenceTable.HoldsAsync(context, FenceName.Leader, new(epoch), idleLimit, CancellationToken.None)
            .ConfigureAwait(false);
    }

    // The transaction must survive a failure of the statement, and the rollback throws if it has not.
    private async Task<bool> TryHoldAsync(DbContext context, long epoch, IdleTransactionTimeout timeout)
    {
        if (!Savepoint.IsSupported(context))
            return false;

        Savepoint savepoint = await Savepoint.CreateAsync(context, "catga_fence", mayWait: true, CancellationToken.None)
            .ConfigureAwait(false);
        try
        {
            return await HoldsAsync(context, epoch, timeout).ConfigureAwait(false);
        }
        catch (DbException)
        {
            await savepoint.RollBackAsync().ConfigureAwait(false);
            return false;
        }
    }
}
