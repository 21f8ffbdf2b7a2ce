using Catga.Background;
using Catga.Cluster.Engines;

namespace Catga.Cluster.Leases;

/// <summary>The lease of the leader, while this node has it.</summary>
/// <remarks>The caller makes one call at a time, except for <see cref="Leadership"/>.</remarks>
internal sealed class LeaderLease(
    ILeaseStore store, LeaseAcquisitionPolicy policy, LeaseTracker tracker, TimeProvider clock)
{
    private Lease? _lease;
    private long _highest;

    /// <summary>This node's leadership, or null if it does not lead. Each read checks the clock.</summary>
    public EngineLeadership? Leadership => Volatile.Read(ref _lease)?.Leadership;

    /// <summary>The lease as this node has last written it; null when it does not have it.</summary>
    public LeaseRecord? Record { get; private set; }

    /// <summary>How long this node leads without another renewal.</summary>
    public TimeSpan TimeLeft => _lease?.Remaining ?? Timeout.InfiniteTimeSpan;

    /// <summary>When the last successful renewal was sent.</summary>
    public TimeSpan RenewedAt { get; private set; }

    public LeaseRenewalGaps RenewalGaps { get; } = new(policy.Duration, clock);

    public TermHistory TermHistory { get; } = new();

    private TimeSpan Now => clock.GetElapsedTime(0);

    /// <summary>Takes the lease, unless another node is faster.</summary>
    public async Task<bool> TryTakeAsync(CancellationToken cancellationToken)
    {
        LeaseRecord? seen = tracker.Find(LeaseRecord.Leader);

        // A term based on the time still increases after the database has lost its latest changes. The embedded Raft
        // uses the same unit, so an application can change its engine.
        long time = (clock.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
        _highest = long.Max(time, NextVersion(seen));
        LeaseRecord taken = policy.Take(LeaseRecord.Leader, $"{Guid.NewGuid():N}", _highest);
        TimeSpan asked = Now;
        TermHistory.Add(taken.Epoch, seen?.Epoch);
        if (!await store.TryChangeAsync(seen, taken, cancellationToken).ConfigureAwait(false))
        {
            TermHistory.Remove(taken.Epoch);
            return false;
        }

        Record = taken;
        RenewedAt = asked;
        RenewalGaps.RecordWrite(asked);
        Lease lease = new(taken.Epoch, () => Now, asked + policy.Leadership);

        // The lease gets its own timers, because an unresponsive store can block those of the engine.
        if (clock is DedicatedTimers)
            lease.EndInTime(new DedicatedTimers(clock));
        Volatile.Write(ref _lease, lease);
        return true;
    }

    /// <summary>Renews the leader's lease.</summary>
    /// <returns>False if this node is no longer the leader.</returns>
    public async Task<bool> TryRenewAsync(CancellationToken cancellationToken)
    {
        while (Record is { } held)
        {
            _highest = NextVersion(held);
            LeaseRecord next = held with { Version = _highest };
            TimeSpan asked = Now;
            if (await store.TryChangeAsync(held, next, cancellationToken).ConfigureAwait(false))
            {
                Record = next;
                RenewedAt = asked;
                RenewalGaps.RecordWrite(asked);
                if (_lease!.TryRenew(asked + policy.Leadership))
                    return true;
                break;
            }

            // Either another node has taken over, or an earlier renewal succeeded but its response was lost.
            tracker.Update(await store.ReadAsync(cancellationToken).ConfigureAwait(false));
            if (tracker.Find(LeaseRecord.Leader) is not { } found || found.Holder != held.Holder)
                break;
            Record = found;
        }

        await EndAsync().ConfigureAwait(false);
        return false;
    }

    /// <summary>Ends the leadership on this node, and cancels the work of the leader.</summary>
    public async Task EndAsync()
    {
        Record = null;
        if (Interlocked.Exchange(ref _lease, null) is { } lease)
            await lease.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Ends the leadership, and lets another node take the lease immediately.</summary>
    /// <param name="successor">The only node that may take it before the lease is over; null for any node.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public async Task ReleaseAsync(NodeDescription? successor, CancellationToken cancellationToken)
    {
        LeaseRecord? held = Record;
        await EndAsync().ConfigureAwait(false);
        if (held is not null)
        {
            LeaseRecord free = held with { Version = NextVersion(held), Holder = "", Node = successor };
            await store.TryChangeAsync(held, free, cancellationToken).ConfigureAwait(false);
        }
    }

    // After a failover, the database can contain an older version than this node has seen.
    private long NextVersion(LeaseRecord? seen) => long.Max(seen?.Version ?? 0, _highest) + 1;
}
