namespace Catga.Jobs.Execution;

/// <summary>Pauses a loop until its next work is due.</summary>
internal static class TimedWait
{
    /// <summary>Waits for a change, a time, or a cancellation. It never throws.</summary>
    internal static async Task WaitUntilAsync(
        this Task change, DateTimeOffset time, TimeProvider clock, CancellationToken cancellationToken)
    {
        // Timers count whole milliseconds. Rounding up prevents a wake-up just before the time.
        double pause = Math.Ceiling((time - clock.GetUtcNow()).TotalMilliseconds);
        if (pause <= 0)
            return;

        // A test can advance its clock while the timer is created, which would then be late.
        Task waiting = change.WaitAsync(TimeSpan.FromMilliseconds(pause), clock, cancellationToken);
        if (clock.GetUtcNow() < time)
            await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
