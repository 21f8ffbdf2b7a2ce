namespace Catga.Cluster.Leases;

/// <summary>The lease that publishes this node's address and shows that the node is running.</summary>
internal sealed class NodeLease(
    ILeaseStore store, LeaseAcquisitionPolicy policy, LeaseTracker tracker, TimeProvider clock)
{
    private readonly string _name = LeaseRecord.NodePrefix + policy.Self.NodeId;
    private readonly string _process = $"{Guid.NewGuid():N}";
    private LeaseRecord? _record;
    private LeaseRecord? _firstSeen;
    private TimeSpan _sentAt;

    /// <summary>Whether the others know this node.</summary>
    public bool IsHeld => _record is not null;

    /// <summary>Whether the leader has removed this node. It does not rejoin until its process restarts.</summary>
    public bool IsRemoved { get; private set; }

    /// <summary>Whether another process has taken the lease from this one.</summary>
    public bool WasTaken { get; private set; }

    /// <summary>The address of another process that uses the name of this node; null when there is none.</summary>
    public NodeDescription? DuplicateNode { get; private set; }

    public TimeSpan Age => clock.GetElapsedTime(0) - _sentAt;

    /// <summary>Compares what was read with what this node has written, and adds the node if it is missing.</summary>
    public async Task CheckAsync(bool replacesFormerProcess, CancellationToken cancellationToken)
    {
        LeaseRecord? found = tracker.Find(_name);
        if (found?.Holder == _process)
        {
            _record = found;
            return;
        }

        IsRemoved |= _record is not null && found is { IsHeld: false };
        WasTaken |= _record is not null && found is { IsHeld: true };
        _record = null;
        bool mayTake = policy.MayTake(tracker, found, replacesFormerProcess && !WasTaken);

        // A process that has crashed leaves its lease behind, so only a change proves that another one is running.
        _firstSeen ??= found;
        DuplicateNode = !mayTake && (WasTaken || found?.Version != _firstSeen?.Version) ? found?.Node : null;
        if (mayTake && !IsRemoved)
            await WriteAsync(found, policy.Take(_name, _process, 1), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Renews the lease to show that this node is running.</summary>
    public Task RenewAsync(CancellationToken cancellationToken) => WriteAsync(_record, _record!, cancellationToken);

    /// <summary>Deletes the lease, so that the other nodes know that this one is stopping.</summary>
    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        if (_record is { } record)
            await store.TryChangeAsync(record, next: null, cancellationToken).ConfigureAwait(false);
        _record = null;
    }

    private async Task WriteAsync(LeaseRecord? seen, LeaseRecord next, CancellationToken cancellationToken)
    {
        _sentAt = clock.GetElapsedTime(0);
        next = next with { Version = (seen?.Version ?? 0) + 1 };

        // When somebody else has changed the lease, the next read shows why.
        if (await store.TryChangeAsync(seen, next, cancellationToken).ConfigureAwait(false))
            _record = next;
    }
}
