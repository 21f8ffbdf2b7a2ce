namespace Catga.Dashboard.Tests.Browsing;

/// <summary>
/// The real clock, except that periodic timers tick five times as often. The page gets its snapshots from such a timer,
/// and a test would wait up to a second after each step. Timeouts keep their length.
/// </summary>
internal sealed class FastTimerClock : TimeProvider
{
    private const int Speed = 5;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        period > TimeSpan.Zero
            ? base.CreateTimer(callback, state, dueTime / Speed, period / Speed)
            : base.CreateTimer(callback, state, dueTime, period);
}
