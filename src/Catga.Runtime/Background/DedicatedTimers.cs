namespace Catga.Background;

/// <summary>A clock whose timers fire on a dedicated thread, so that a busy thread pool cannot delay them.</summary>
/// <remarks>A callback delays all other timers of this clock. The thread ends when no timer is left.</remarks>
/// <param name="clock">A clock that runs in real time.</param>
internal sealed class DedicatedTimers(TimeProvider clock) : TimeProvider
{
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(3);

    private readonly object _gate = new();
    private readonly PriorityQueue<Timer, TimeSpan> _timers = new();
    private bool _isRunning;

    public override long TimestampFrequency => clock.TimestampFrequency;

    private TimeSpan Now => clock.GetElapsedTime(0);

    /// <summary>Wraps the system clock. Other clocks are returned as is, because a test may control them.</summary>
    internal static TimeProvider For(TimeProvider clock) => clock == System ? new DedicatedTimers(clock) : clock;

    public override long GetTimestamp() => clock.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        Timer timer = new(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    // A queue entry is stale, and is ignored, once its due time differs from that of its timer.
    private void Schedule(Timer timer, TimeSpan dueTime)
    {
        timer.DueAt = dueTime == Timeout.InfiniteTimeSpan ? null : Now + dueTime;
        if (timer.DueAt is not { } dueAt)
            return;

        _timers.Enqueue(timer, dueAt);
        if (_isRunning)
            Monitor.Pulse(_gate);
        else
            new Thread(Run) { Name = "catga timers", IsBackground = true }.UnsafeStart();
        _isRunning = true;
    }

    private void Run()
    {
        while (AwaitNext() is { } timer)
            timer.Callback();
    }

    private Timer? AwaitNext()
    {
        lock (_gate)
        {
            while (_timers.Count > 0 || Monitor.Wait(_gate, IdleTime) || _timers.Count > 0)
            {
                if (!_timers.TryPeek(out Timer? timer, out TimeSpan dueAt))
                    continue;
                double left = Math.Ceiling((dueAt - Now).TotalMilliseconds);
                if (timer.DueAt == dueAt && left > 0)
                {
                    Monitor.Wait(_gate, (int)Math.Min(left, int.MaxValue));
                }
                else if (_timers.Dequeue().DueAt == dueAt)
                {
                    Schedule(timer, timer.Period > TimeSpan.Zero ? timer.Period : Timeout.InfiniteTimeSpan);
                    return timer;
                }
            }

            _isRunning = false;
            return null;
        }
    }

    private sealed class Timer(DedicatedTimers owner, Action callback) : ITimer
    {
        private bool _isDisposed;

        public Action Callback => callback;

        public TimeSpan? DueAt { get; set; }

        public TimeSpan Period { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (owner._gate)
            {
                if (_isDisposed)
                    return false;
                Period = period;
                owner.Schedule(this, dueTime);
                return true;
            }
        }

        public void Dispose()
        {
            lock (owner._gate)
            {
                _isDisposed = true;
                DueAt = null;
            }
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
