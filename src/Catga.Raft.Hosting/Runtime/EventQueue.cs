namespace Catga.Raft.Hosting.Runtime;

/// <summary>
/// Queues the events of a node, and decides which thread processes them. Only one thread at a time owns the loop: a
/// thread that added an event while the loop was idle, or otherwise the event loop's own thread.
/// </summary>
internal sealed class EventQueue
{
    // Tests can move the clock without waking the thread, so it checks the time at least this often.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private readonly object _gate = new();
    private List<Action> _work = [];
    private List<PendingProposal> _proposals = [];
    private Action? _runIteration;
    private TimeSpan _dueAt;
    private TimeSpan _wakesAt = TimeSpan.MaxValue;
    private bool _isIterating = true; // The event loop's thread owns the loop until it has started.
    private bool _holdsProposals;
    private bool _isClosed;

    private bool HasWork => _work.Count > 0 || (_proposals.Count > 0 && !_holdsProposals);

    /// <summary>Sets the method that processes the queue. It must call <see cref="EndIteration"/> at the end.</summary>
    public void SetIterationHandler(Action runIteration) => _runIteration = runIteration;

    /// <summary>Queues work for the thread of the event loop. Returns false after the loop has ended.</summary>
    public bool Post(Action work)
    {
        lock (_gate)
        {
            if (_isClosed)
                return false;

            _work.Add(work);
            if (!_isIterating)
                Monitor.Pulse(_gate);
            return true;
        }
    }

    /// <summary>
    /// Queues work, and processes the queue on this thread if no other thread owns the loop. This avoids waking another
    /// thread. The caller must not hold a lock. Returns false after the loop has ended.
    /// </summary>
    public bool Perform(Action work)
    {
        bool ownsLoop;
        lock (_gate)
        {
            if (_isClosed)
                return false;

            _work.Add(work);
            ownsLoop = TryBegin();
        }

        if (ownsLoop)
            _runIteration!();
        return true;
    }

    /// <summary>Queues a proposal, and processes it with all waiting ones. Returns false once closed.</summary>
    public bool Perform(PendingProposal proposal)
    {
        bool ownsLoop;
        lock (_gate)
        {
            if (_isClosed)
                return false;

            _proposals.Add(proposal);
            ownsLoop = !_holdsProposals && TryBegin();
        }

        if (ownsLoop)
            _runIteration!();
        return true;
    }

    /// <summary>Waits for work and takes ownership of the loop. Called by the event loop's thread.</summary>
    public void WaitForIteration(Func<TimeSpan> now)
    {
        lock (_gate)
        {
            while (!TryBeginDue(now, out TimeSpan wait))
            {
                _wakesAt = _isIterating ? TimeSpan.MaxValue : _dueAt;
                Monitor.Wait(_gate, _isIterating ? Timeout.InfiniteTimeSpan : RoundUp(wait));
            }

            _wakesAt = TimeSpan.MinValue;
        }
    }

    /// <summary>Releases ownership of the loop, and wakes the event loop's thread if there is new work.</summary>
    /// <param name="due">The deadline for the next iteration.</param>
    /// <param name="holdsProposals">True if proposals are being batched and do not start an iteration.</param>
    public void EndIteration(TimeSpan due, bool holdsProposals)
    {
        lock (_gate)
        {
            _isIterating = false;
            _dueAt = due;
            _holdsProposals = holdsProposals;
            if (HasWork || _isClosed || due < _wakesAt)
                Monitor.Pulse(_gate);
        }
    }

    /// <summary>Takes all queued work, and leaves the given empty list in its place.</summary>
    public void Take(ref List<Action> work)
    {
        lock (_gate)
            (_work, work) = (work, _work);
    }

    /// <summary>Takes all queued proposals, and leaves the given empty list in their place.</summary>
    public void TakeProposals(ref List<PendingProposal> proposals)
    {
        lock (_gate)
            (_proposals, proposals) = (proposals, _proposals);
    }

    /// <summary>Closes the queue. It accepts nothing more.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            Monitor.PulseAll(_gate);
        }
    }

    private static TimeSpan RoundUp(TimeSpan wait) =>
        wait > MaxWait ? MaxWait : TimeSpan.FromMilliseconds(Math.Ceiling(wait.TotalMilliseconds));

    private bool TryBegin()
    {
        if (_isIterating)
            return false;
        _isIterating = true;
        return true;
    }

    private bool TryBeginDue(Func<TimeSpan> now, out TimeSpan wait)
    {
        wait = _isIterating ? TimeSpan.MaxValue : _dueAt - now();
        return (HasWork || _isClosed || wait <= TimeSpan.Zero) && TryBegin();
    }
}
