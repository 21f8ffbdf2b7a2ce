namespace Catga.Raft.Hosting.Transport;

/// <summary>Keeps a node out of elections while its port is closed, because no command could reach it.</summary>
/// <remarks>
/// The server listens after all hosted services have started, and one of them may be waiting for a leader. So the node
/// campaigns anyway if no other node has won after many election timeouts.
/// </remarks>
internal sealed class CampaignGate(TimeProvider clock, IHostApplicationLifetime? lifetime = null)
{
    // In election timeouts. A standby node waits for ten of them, and needs some more to hand over.
    private const int MaxWaitTimeouts = 30;
    private const int MaxGap = 20;

    private readonly Lock _lock = new();
    private volatile bool _isPortOpen;
    private (long First, long Last)? _attempts;

    /// <summary>Records a request. The port opens shortly before the application counts as started.</summary>
    public void RecordRequest() => _isPortOpen = true;

    /// <summary>Decides whether this node may campaign to become the leader.</summary>
    public bool MayCampaign(TimeSpan electionTimeout)
    {
        bool hasApplicationStarted = lifetime?.ApplicationStarted.IsCancellationRequested != false;
        if (_isPortOpen || hasApplicationStarted)
            return true;

        lock (_lock)
        {
            // After a long gap, another node has been the leader in the meantime, so the wait starts over.
            long now = clock.GetTimestamp();
            long first = _attempts is { } known && clock.GetElapsedTime(known.Last, now) < MaxGap * electionTimeout
                ? known.First
                : now;
            _attempts = (first, now);
            return clock.GetElapsedTime(first, now) >= MaxWaitTimeouts * electionTimeout;
        }
    }
}
