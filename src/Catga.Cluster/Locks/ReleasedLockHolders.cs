namespace Catga.Cluster.Locks;

/// <summary>
/// Remembers for a while which callers have released a lock or stopped waiting. A delayed request from such a caller
/// would otherwise get a lock that nobody uses. The lock service synchronizes the calls.
/// </summary>
internal sealed class ReleasedLockHolders(TimeSpan memory, TimeProvider clock)
{
    private readonly HashSet<Guid> _callers = [];
    private readonly Queue<(Guid Caller, long LeftAt)> _releases = [];

    public void Add(Guid caller)
    {
        while (_releases.TryPeek(out (Guid Caller, long LeftAt) oldest)
            && clock.GetElapsedTime(oldest.LeftAt) >= memory)
        {
            _releases.Dequeue();
            _callers.Remove(oldest.Caller);
        }

        if (_callers.Add(caller))
            _releases.Enqueue((caller, clock.GetTimestamp()));
    }

    public bool Contains(Guid caller) => _callers.Contains(caller);
}
