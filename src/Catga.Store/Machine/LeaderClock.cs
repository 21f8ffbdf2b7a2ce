using Catga.Raft.Hosting;
using Catga.Raft.Hosting.Transport;
using Catga.Store.State;

namespace Catga.Store.Machine;

/// <summary>Provides the time that the leader writes into the entries of the log.</summary>
/// <remarks>
/// A new leader starts with the time of the cluster. Then it uses its monotonic clock, so changes of the system clocks
/// have no effect. The time is never earlier than that of the last entry.
/// </remarks>
internal sealed class LeaderClock(ClusterTime cluster, TimeProvider clock, ILogger logger)
{
    // Smaller differences are usual, so they are not logged.
    private static readonly TimeSpan UsualDifference = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan UsualIdleTime = TimeSpan.FromHours(1);

    private readonly Lock _lock = new();
    private long _term = -1;
    private DateTimeOffset _start;
    private long _startTimestamp;

    /// <summary>Gets the current time in ticks, given the leader's term and the state of this node.</summary>
    internal long GetTime(long term, StoreCounters applied)
    {
        lock (_lock)
        {
            if (term != _term)
            {
                // Without a quorum, no entry can be committed, so the clock need not start yet.
                if (cluster.Find() is not { } now)
                    return applied.Time;
                Log(now, applied);
                Start(term, now);
            }

            DateTimeOffset time = _start + clock.GetElapsedTime(_startTimestamp);
            if (time.UtcTicks >= applied.Time)
                return time.UtcTicks;

            // The clock of an earlier leader was ahead.
            Start(term, applied.Now);
            return applied.Time;
        }
    }

    private void Start(long term, DateTimeOffset time) =>
        (_term, _start, _startTimestamp) = (term, time, clock.GetTimestamp());

    private void Log(DateTimeOffset clusterTime, StoreCounters applied)
    {
        TimeSpan difference = clock.GetUtcNow() - clusterTime;
        if (difference.Duration() > UsualDifference)
            StoreStateMachineLog.ClockIsWrong(logger, difference, clusterTime);

        TimeSpan pause = clusterTime - applied.Now;
        if (pause < -UsualDifference)
            StoreStateMachineLog.LogIsAhead(logger, applied.Now, clusterTime);
        else if (pause > UsualIdleTime && applied.Time > 0)
            StoreStateMachineLog.LogMovesOn(logger, pause, clusterTime);
    }
}

/// <summary>Finds the time of the cluster: the median of the clocks of the voters.</summary>
/// <param name="host">Knows the voters.</param>
/// <param name="clock">The clock of this node.</param>
/// <param name="peers">Knows the clocks of the other nodes; null if there are no other nodes.</param>
internal sealed class ClusterTime(IRaftHost host, TimeProvider clock, IPeerClocks? peers = null)
{
    /// <summary>Returns the time of the cluster; null unless the clocks of a quorum of voters are known.</summary>
    /// <remarks>
    /// With three nodes, one wrong clock has no effect. With an even number of clocks, the earlier one of the middle
    /// two counts: replies and locks can then last too long, which is harmless, but they never end too early.
    /// </remarks>
    internal DateTimeOffset? Find()
    {
        RaftHostStatus status = host.Status;
        HostMember[] others = [.. status.Members.Where(member => member.IsVoter && member.Node != status.Node)];
        DateTimeOffset[] clocks =
        [
            clock.GetUtcNow(),
            .. others.Select(other => other.Node is { } node ? peers?.FindTime(node) : null).OfType<DateTimeOffset>(),
        ];
        Array.Sort(clocks);
        int quorum = ((others.Length + 1) / 2) + 1;
        return clocks.Length >= quorum ? clocks[(clocks.Length - 1) / 2] : null;
    }
}
