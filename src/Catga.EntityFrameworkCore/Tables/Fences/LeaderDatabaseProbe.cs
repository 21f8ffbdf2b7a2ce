using Catga.Cluster;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Makes a leader hand over if its database keeps responding too slowly, or not at all.</summary>
/// <remarks>An engine that does not use this database would keep such a leader, although it cannot work.</remarks>
internal static class LeaderDatabaseProbe
{
    private const int FailuresUntilHandOver = 3;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>Probes the database until the token is canceled.</summary>
    internal static async Task RunAsync(
        IClusterCoordinator cluster, LeadershipTerm term, DatabaseOutages database, CancellationToken cancellationToken)
    {
        for (int failures = 0; ;)
        {
            await Task.Delay(Interval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            bool? responds = cluster.Members.Count > 1
                ? await database.RespondsAsync().WaitAsync(cancellationToken).ConfigureAwait(false)
                : true;

            // Without an earlier failure, a missing connection only shows that the leader is busy.
            failures = (responds ?? failures == 0) ? 0 : failures + 1;
            if (failures >= FailuresUntilHandOver)
                term.Resign?.Invoke("its database does not respond in time");
        }
    }
}
