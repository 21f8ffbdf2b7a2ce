namespace Catga.Raft.Hosting.Transport;

/// <summary>Limits repeated log messages: the same reason for the same peer is logged once a minute.</summary>
internal sealed class LogThrottle(TimeProvider clock)
{
    private const int MaxEntries = 1024;
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, (string Reason, long At)> _lastEntries = new(StringComparer.Ordinal);

    public bool ShouldLog(string peer, string reason)
    {
        lock (_gate)
        {
            if (_lastEntries.TryGetValue(peer, out (string Reason, long At) last)
                && last.Reason == reason && clock.GetElapsedTime(last.At) < RepeatInterval)
                return false;

            // Only an attack causes so many addresses. Some messages are then logged again.
            if (_lastEntries.Count >= MaxEntries)
                _lastEntries.Clear();
            _lastEntries[peer] = (reason, clock.GetTimestamp());
            return true;
        }
    }

    /// <summary>Forgets a peer that has connected, so that its next problem is logged.</summary>
    public void Forget(string peer)
    {
        lock (_gate)
            _lastEntries.Remove(peer);
    }
}
