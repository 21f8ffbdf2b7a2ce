using Catga.Background;

namespace Catga.Cluster.Leadership;

/// <summary>Detects when the application's thread pool is starved, and logs a warning.</summary>
/// <remarks>
/// It queues an empty work item, and counts the ticks of its own thread until the item has run. So a pause of the whole
/// process does not count. It does nothing with a test clock.
/// </remarks>
internal sealed class ThreadPoolStarvationMonitor : IThreadPoolWorkItem, IDisposable
{
    private const int TicksUntilWarning = 8;
    private const int TicksOfRecentDelay = 8;
    private const int TicksBetweenWarnings = 240;
    private const int TicksUntilStuck = 120;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    private readonly ILogger _logger;
    private readonly CancellationToken _stopping;
    private readonly ITimer? _timer;
    private volatile bool _isQueued;
    private volatile int _lateTicks;
    private volatile int _ticks;
    private volatile int _delayedAt = -TicksOfRecentDelay;
    private int _warnedAt = -TicksBetweenWarnings;

    public ThreadPoolStarvationMonitor(
        TimeProvider clock, ILogger<ThreadPoolStarvationMonitor> logger, IHostApplicationLifetime? lifetime = null)
    {
        (_logger, _stopping) = (logger, lifetime?.ApplicationStopping ?? CancellationToken.None);
        Timers = DedicatedTimers.For(clock);
        _timer = Timers is DedicatedTimers ? Timers.CreateTimer(_ => OnTick(), state: null, Tick, Tick) : null;
    }

    /// <summary>Raised four times a second on the thread of <see cref="Timers"/>.</summary>
#pragma warning disable MA0046 // The subscribers need no arguments.
    public event Action? Ticked;
#pragma warning restore MA0046

    /// <summary>A clock whose timers do not need the thread pool. Their callbacks must be short.</summary>
    public TimeProvider Timers { get; }

    /// <summary>Whether work has had to wait for the thread pool in the last two seconds.</summary>
    public bool IsBusy => _ticks - _delayedAt < TicksOfRecentDelay;

    /// <summary>
    /// Whether the thread pool has been unresponsive for 30 seconds. The process then stops renewing its leadership and
    /// its locks, so that another node can do the work.
    /// </summary>
    public bool IsStuck => _lateTicks >= TicksUntilStuck;

    /// <summary>Warns if thread pool starvation may have caused this node a loss, such as "its leadership".</summary>
    public void Explain(string loss)
    {
        // A single node has no successor, so losing its leadership at shutdown is expected.
        if (IsBusy && !_stopping.IsCancellationRequested)
            LeadershipLog.LostWhileStarved(_logger, loss);
    }

    public void Execute() => _isQueued = false;

    public void Dispose() => _timer?.Dispose();

    private void OnTick()
    {
        int now = ++_ticks;
        if (_isQueued)
        {
            _delayedAt = now;
            if (++_lateTicks >= TicksUntilWarning && now - _warnedAt >= TicksBetweenWarnings)
            {
                _warnedAt = now;
                LeadershipLog.PoolIsStarved(_logger, Tick * _lateTicks, ThreadPool.ThreadCount);
            }
        }
        else
        {
            _isQueued = true;
            _lateTicks = 0;
            ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
        }

        try
        {
            Ticked?.Invoke();
        }
        catch (ObjectDisposedException)
        {
            // The application has been disposed since this tick began.
        }
    }
}
