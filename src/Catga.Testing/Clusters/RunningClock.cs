using Catga.Cluster;
using Microsoft.Extensions.Time.Testing;

namespace Catga.Testing.Clusters;

/// <summary>A clock that runs, and that a test can advance.</summary>
/// <remarks>It advances in fixed steps, not with a real clock, so a brief machine stall causes no timeouts.</remarks>
internal sealed class RunningClock : IDisposable
{
    /// <summary>How much the clock advances at a time.</summary>
    public static readonly TimeSpan Step = TimeSpan.FromMilliseconds(5);

    private readonly InFlightWorkTracker _pauses = new(CancellationToken.None);
    private readonly Timer _steps;

    public RunningClock(NodeActivity activity) => _steps = new Timer(_ => Tick(activity), state: null, Step, Step);

    public FakeTimeProvider Time { get; } = new();

    /// <summary>Stops the clock from running by itself, until the result is disposed.</summary>
    public IDisposable Pause() => _pauses.Enter();

    public void Dispose() => _steps.Dispose();

    // While this thread runs a timer's callback, an advance on another thread would move the time but fire no timers.
    private void Tick(NodeActivity activity)
    {
        if (!_pauses.WhenIdleAsync().IsCompleted)
            return;

        using IDisposable operation = activity.Begin();
        Time.Advance(Step);
    }
}
