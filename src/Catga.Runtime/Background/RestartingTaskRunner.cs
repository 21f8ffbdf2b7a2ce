namespace Catga.Background;

/// <summary>Runs work in the background, logs each of its failures, and starts it again after a backoff.</summary>
/// <remarks>If its server is unreachable, the work instead waits silently for the end of that outage.</remarks>
/// <param name="firstDelay">The delay after the first failure. It grows to at most 30 times this.</param>
/// <param name="logFailure">Logs a failure, and the delay that follows it.</param>
/// <param name="clock">Measures the delays.</param>
/// <param name="progress">Reports failures to the health check; null if the work is not monitored.</param>
internal sealed class RestartingTaskRunner(
    TimeSpan firstDelay, Action<Exception, TimeSpan> logFailure, TimeProvider clock, StallTracker? progress = null)
{
    // Timers support at most 49 days, so cap the delay.
    private readonly TimeSpan _maxDelay = ExponentialBackoff.Delay(2, firstDelay, TimeSpan.FromDays(49), factor: 30);

    /// <summary>Runs work that needs no permit, until it returns or the process stops.</summary>
    internal async Task RunAsync(Func<CancellationToken, Task> work, CancellationToken cancellationToken)
    {
        using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await RunAsync<UnconditionalPermit>(
            static _ => new(new UnconditionalPermit()),
            async (_, token) =>
            {
                await work(token).ConfigureAwait(false);
                await end.CancelAsync().ConfigureAwait(false);
            },
            end.Token).ConfigureAwait(false);
    }

    /// <summary>Runs work whenever this process has the permit for it, until the process stops.</summary>
    /// <param name="take">Waits for the permit. If it times out and returns null, it is called again.</param>
    /// <param name="work">The work. Its token is cancelled when the permit ends, or the process stops.</param>
    /// <param name="cancellationToken">Cancelled when the process stops.</param>
    internal async Task RunAsync<TPermit>(
        Func<CancellationToken, ValueTask<TPermit?>> take,
        Func<TPermit, CancellationToken, Task> work,
        CancellationToken cancellationToken)
        where TPermit : class, IExclusiveWorkPermit
    {
        for (int failures = 0; !cancellationToken.IsCancellationRequested;)
        {
            using CancellationTokenSource end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            CancellationTokenRegistration ending = default;
            long start = clock.GetTimestamp();
            TPermit? permit = null;
            TimeSpan delay = TimeSpan.Zero;
            Task? outage = null;
            try
            {
                permit = await take(cancellationToken).ConfigureAwait(false);
                ending = permit?.Ending.Register(end.Cancel) ?? default;
                if (permit is not null && !end.IsCancellationRequested)
                    await work(permit, end.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
                when (end.IsCancellationRequested || cancellationToken.IsCancellationRequested)
            {
                // The work stopped as requested. A linked token is canceled slightly later than its source.
            }
            catch (Exception failure)
            {
                // The backoff resets after the work has run for a while without failing.
                failures = permit is not null && clock.GetElapsedTime(start) > _maxDelay ? 1 : failures + 1;
                delay = ExponentialBackoff.Delay(failures, firstDelay, _maxDelay);
                progress?.Fail(failure);
                outage = await FindOutageAsync(failure, cancellationToken).ConfigureAwait(false);
                if (outage is null)
                    Log(failure, delay);
            }

            // Release the permit so that another process can try. A new leadership term skips the rest of the backoff.
            if (permit is not null)
                await permit.DisposeAsync().ConfigureAwait(false);
            await (outage?.WaitAsync(cancellationToken) ?? Task.Delay(delay, clock, end.Token))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await ending.DisposeAsync().ConfigureAwait(false);
            if (outage is not null)
            {
                failures = 0;
            }
            else if (delay == TimeSpan.Zero || end.IsCancellationRequested)
            {
                failures = 0;
                progress?.MarkIdle();
            }
        }
    }

    /// <summary>Returns a task that ends with the outage that has caused a failure; null if there is none.</summary>
    internal static async Task<Task?> FindOutageAsync(Exception failure, CancellationToken cancellationToken) =>
        failure.Data[IServerOutages.DataKey] is IServerOutages outages && !cancellationToken.IsCancellationRequested
            ? await outages.FindOutageAsync().ConfigureAwait(false)
            : null;

    private void Log(Exception failure, TimeSpan delay)
    {
        try
        {
            logFailure(failure, delay);
        }
        catch (Exception ofLogger) when (ofLogger is not OutOfMemoryException)
        {
            // A log provider that throws must not end the restarts, or keep the permit from being released.
        }
    }

    private sealed class UnconditionalPermit : IExclusiveWorkPermit
    {
        public CancellationToken Ending => CancellationToken.None;

        public ValueTask DisposeAsync() => default;
    }
}
