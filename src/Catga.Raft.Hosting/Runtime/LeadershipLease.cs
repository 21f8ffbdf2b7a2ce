namespace Catga.Raft.Hosting.Runtime;

/// <summary>
/// Holds the lease of this node while it is the leader. The event loop renews it. Readers compare it with the clock and
/// never wait for the event loop.
/// </summary>
internal sealed class LeadershipLease(
    Func<TimeSpan> now, SubscriberNotifier<RaftLeadership?> subscribers, ILogger logger)
{
    private readonly Lock _lock = new();
    private Holder? _holder;
    private bool _isClosed;

    /// <summary>The current leadership; null as soon as the lease has run out, even before a timer elapses.</summary>
    public RaftLeadership? Current
    {
        get
        {
            Holder? holder = Volatile.Read(ref _holder);
            if (holder is null)
                return null;
            if (now() < holder.ExpiresAt)
                return holder.Leadership;

            // After a caller has seen that the lease is over, it must not continue. A later lease is a new leadership.
            lock (_lock)
            {
                if (_holder == holder && now() >= holder.ExpiresAt)
                    End();
            }

            return null;
        }
    }

    /// <summary>The time when the lease ends; the maximum value if there is none.</summary>
    public TimeSpan EndsAt => Volatile.Read(ref _holder)?.ExpiresAt ?? TimeSpan.MaxValue;

    /// <summary>Renews the lease; null ends it.</summary>
    public void Renew(Term term, TimeSpan? leaseUntil)
    {
        lock (_lock)
        {
            TimeSpan time = now();
            if (_holder is { } holder
                && (leaseUntil is null || holder.Leadership.Term != term || time >= holder.ExpiresAt))
            {
                End();
            }

            if (_isClosed || leaseUntil is not { } until || time >= until)
                return;

            if (_holder is { } same)
                same.ExpiresAt = until;
            else
                Begin(term, until);
        }
    }

    public void Lose()
    {
        lock (_lock)
            End();
    }

    /// <summary>Ends the lease of a failed node, whose event loop may still try to renew it.</summary>
    public void Close()
    {
        lock (_lock)
        {
            _isClosed = true;
            End();
        }
    }

    private void Begin(Term term, TimeSpan until)
    {
        CancellationTokenSource lost = new();
        RaftLeadership leadership = new(term, lost.Token);
        Volatile.Write(ref _holder, new Holder(leadership, lost, until));
        HostLog.LeadershipBegan(logger, term.Value);
        subscribers.Publish(leadership);
    }

    private void End()
    {
        if (_holder is not { } holder)
            return;

        Volatile.Write(ref _holder, null);
        HostLog.LeadershipEnded(logger, holder.Leadership.Term.Value);

        // The token's callbacks are application code, so they run on a dedicated thread. They must not wait for the
        // subscribers or the thread pool, because another node may soon be the leader.
        new Thread(holder.Cancel) { Name = "raft lost leadership", IsBackground = true }.UnsafeStart();
        subscribers.Publish(null);
    }

    private sealed class Holder(RaftLeadership leadership, CancellationTokenSource lost, TimeSpan until)
    {
        private long _untilTicks = until.Ticks;

        public RaftLeadership Leadership => leadership;

        public TimeSpan ExpiresAt
        {
            get => TimeSpan.FromTicks(Interlocked.Read(ref _untilTicks));
            set => Interlocked.Exchange(ref _untilTicks, value.Ticks);
        }

        public void Cancel() => lost.Cancel();
    }
}
