namespace Catga.Background;

/// <summary>Tracks how long some work of this process has been due without making progress.</summary>
/// <param name="stallThreshold">The time without progress after which the work counts as stalled.</param>
/// <param name="clock">Measures this time.</param>
internal sealed class StallTracker(TimeSpan stallThreshold, TimeProvider clock)
{
    private const long Idle = long.MinValue;

    private long _since = Idle;

    /// <summary>The type of the exception that blocks the work; null if there was none.</summary>
    internal string? Failure { get; private set; }

    /// <summary>A sentence that says why the work is stalled; null if the reason is only in the log.</summary>
    internal string? Reason { get; set; }

    internal TimeSpan StallDuration =>
        Volatile.Read(ref _since) is not Idle and var since ? clock.GetElapsedTime(since) : TimeSpan.Zero;

    internal bool IsStalled => StallDuration > stallThreshold;

    /// <summary>Records that work is due. The stall timer keeps running if it has already started.</summary>
    internal void Begin() => Interlocked.CompareExchange(ref _since, clock.GetTimestamp(), Idle);

    /// <summary>Records progress and restarts the stall timer, because more work may be due.</summary>
    internal void RecordProgress() => Reset(clock.GetTimestamp());

    /// <summary>Stops the stall timer, because no work is due or another process has to do it.</summary>
    internal void MarkIdle() => Reset(Idle);

    internal void Fail(Exception failure)
    {
        Begin();
        Failure = failure.GetType().Name;
    }

    private void Reset(long since)
    {
        Volatile.Write(ref _since, since);
        Failure = null;
    }
}
