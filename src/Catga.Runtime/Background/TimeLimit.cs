namespace Catga.Background;

/// <summary>Cancels work that takes too long, or whose caller no longer waits.</summary>
internal sealed class TimeLimit : IDisposable
{
    // Timers support at most 49 days.
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(49);

    private readonly TimeSpan _limit;
    private readonly CancellationTokenSource _end;
    private readonly CancellationToken _caller;
    private readonly CancellationTokenRegistration _link;

    internal TimeLimit(TimeSpan limit, TimeProvider clock, CancellationToken cancellationToken)
    {
        _limit = limit;
        _caller = cancellationToken;
        _end = limit == Timeout.InfiniteTimeSpan || limit > MaxTimeout
            ? new()
            : new(limit > TimeSpan.Zero ? limit : TimeSpan.Zero, clock);
        _link = cancellationToken.UnsafeRegister(static end => ((CancellationTokenSource)end!).Cancel(), _end);
    }

    /// <summary>Canceled when the timeout expires or the caller cancels.</summary>
    internal CancellationToken Token => _end.Token;

    /// <summary>Whether the timeout has expired and the caller has not canceled.</summary>
    internal bool HasPassed => _end.IsCancellationRequested && !_caller.IsCancellationRequested;

    internal CatgaError Error =>
        new(CatgaErrorCodes.TimedOut, $"The handler timed out and was canceled because it took longer than {_limit}.");

    public void Dispose()
    {
        _link.Dispose();
        _end.Dispose();
    }
}
