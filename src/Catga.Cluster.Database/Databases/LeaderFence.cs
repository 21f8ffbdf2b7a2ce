using Catga.Cluster.Database.Leases;
using Catga.Cluster.Engines;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.Cluster.Database.Databases;

/// <summary>Lets the database refuse the changes of a leader that was replaced without noticing it.</summary>
/// <param name="scope">Knows whether the running handler belongs to the leader.</param>
/// <param name="engine">The engine. A test can replace it, and then the database does not know the leader.</param>
/// <param name="rules">Say how long a frozen leader can keep the next one waiting.</param>
internal sealed class LeaderFence(LeadershipScope scope, IClusterEngine engine, LeaseRules rules) : ITransactionFence
{
    public async ValueTask<bool> IsOpenAsync(DbContext context, IdleLimit limit, CancellationToken cancellationToken)
    {
        if (engine is not LeaseEngine leases || scope.LeadershipTerm is not { } leadershipTerm)
            return true;

        string idleLimit = await limit.PrepareAsync(rules.LongestIdle, cancellationToken).ConfigureAwait(false);
        bool isOpen = await FenceTable
            .HoldsAsync(context, LeaseRecord.Leader, leadershipTerm.FencingToken, idleLimit, cancellationToken)
            .ConfigureAwait(false);
        if (!isOpen)
            leases.NoteRefusal(leadershipTerm.Term);
        return isOpen;
    }
}
