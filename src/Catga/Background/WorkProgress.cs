namespace Catga.Background;

/// <summary>Knows for how long some work of this process has been due without moving.</summary>
/// <param name="patience">How long this can be before something is wrong.</param>
/// <param name="clock">Measures this time.</param>
internal sealed class WorkProgress(TimeSpan patience, TimeProvider clock)
{
    private const long Resting = long.MinValue;

    private long _since = Resting;

    /// <summary>The type of the exception that keeps the work from moving; null if there was none.</summary>
    internal string? Failure { get; private set; }

    /// <summary>A sentence that says why the work does not move; null if only the log knows.</summary>
    internal string? Reason { get; set; }

    internal TimeSpan Standstill =>
        Volatile.Read(ref _since) is not Resting and var since ? clock.GetElapsedTime(since) : TimeSpan.Zero;

    internal bool StandsStill => Standstill > patience;

    /// <summary>Something is due. If that was known before, the time goes on counting.</summary>
    internal void Begin() => Interlocked.CompareExchange(ref _since, clock.GetTimestamp(), Resting);

    /// <summary>Something was done, and more can be due.</summary>
    internal void Move() => Reset(clock.GetTimestamp());

    /// <summary>Nothing is due, or another process has to do it.</summary>
    internal void Rest() => Reset(Resting);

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
