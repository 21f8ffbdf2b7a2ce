namespace Catga.Cluster.Leases;

/// <summary>Remembers when each lease has last changed, measured with the clock of this node.</summary>
/// <remarks>It compares no times of different machines, so a clock that is wrong or jumps does no harm.</remarks>
internal sealed class LeaseTracker(TimeProvider clock)
{
    private Dictionary<string, (LeaseRecord Record, long Since)> _leases = new(StringComparer.Ordinal);
    private (LeaseRecord Record, long Since)? _deletedLeader;
    private long _leaderKnownAt;

    /// <summary>How long this node has known the current holder of the leader's lease.</summary>
    public TimeSpan LeaderKnownFor => clock.GetElapsedTime(_leaderKnownAt);

    /// <summary>Whether the leader's lease was deleted so recently that its holder may not know it yet.</summary>
    public bool HasDeletedLeader => _deletedLeader is { } deleted
        && clock.GetElapsedTime(deleted.Since) < TimeSpan.FromMilliseconds(deleted.Record.Milliseconds);

    public IEnumerable<LeaseRecord> Records => _leases.Values.Select(known => known.Record);

    /// <summary>Records the leases that were just read.</summary>
    public void Update(IReadOnlyList<LeaseRecord> records)
    {
        long now = clock.GetTimestamp();
        Dictionary<string, (LeaseRecord, long)> next = new(StringComparer.Ordinal);
        foreach (LeaseRecord record in records)
        {
            bool isSame = _leases.TryGetValue(record.Name, out (LeaseRecord Record, long Since) known)
                && known.Record.Version == record.Version && known.Record.Holder == record.Holder;
            next[record.Name] = isSame ? known : (record, now);
            if (record.Name == LeaseRecord.Leader && known.Record?.Holder != record.Holder)
                _leaderKnownAt = now;
        }

        if (next.ContainsKey(LeaseRecord.Leader))
            _deletedLeader = null;
        else if (Find(LeaseRecord.Leader) is { IsHeld: true } held)
            _deletedLeader = (held, now);
        _leases = next;
    }

    public LeaseRecord? Find(string name) =>
        _leases.TryGetValue(name, out (LeaseRecord Record, long Since) known) ? known.Record : null;

    /// <summary>How long this node has seen the same version of a lease; zero if it does not know the lease.</summary>
    public TimeSpan UnchangedFor(string name) => _leases.TryGetValue(name, out (LeaseRecord Record, long Since) known)
        ? clock.GetElapsedTime(known.Since)
        : TimeSpan.Zero;

    /// <summary>Whether the holder has been silent for this many lease durations, so others may take over.</summary>
    public bool HasExpired(LeaseRecord record, double times = 1) =>
        _leases.ContainsKey(record.Name)
        && UnchangedFor(record.Name) >= TimeSpan.FromMilliseconds(record.Milliseconds) * times;
}
