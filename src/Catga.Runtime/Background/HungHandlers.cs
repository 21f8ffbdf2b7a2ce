using Microsoft.Extensions.Logging;

namespace Catga.Background;

/// <summary>Reports handlers that keep running after cancellation to the log and the health check.</summary>
internal sealed class HungHandlers(
    TimeProvider clock, StalledWorkMonitor? monitor = null, ILogger<HungHandlers>? logger = null)
{
    private static readonly TimeSpan HangThreshold = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Monitors a handler until the returned object is disposed, and calls <paramref name="whenHung"/> if it hangs. The
    /// ID is that of its run or its message, and the token is the handler's own.
    /// </summary>
    internal IDisposable Watch(Type handler, Guid id, Action? whenHung, CancellationToken cancellationToken)
    {
        TaskCompletionSource ended = new();
        return new Registration(
            ended, cancellationToken.Register(() => _ = ReportAsync(handler, id, whenHung, ended.Task)));
    }

    private async Task ReportAsync(Type handler, Guid id, Action? whenHung, Task ended)
    {
        await ended.WaitAsync(HangThreshold, clock.Real()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (ended.IsCompleted)
            return;

        whenHung?.Invoke();
        monitor?.Hung.TryAdd(ended, Failures.ShortName(handler));
        if (logger is not null)
            BackgroundLog.Hangs(logger, handler.Name, id, HangThreshold);
        await ended.ConfigureAwait(false);
        monitor?.Hung.TryRemove(ended, out _);
    }

    private sealed class Registration(TaskCompletionSource ended, CancellationTokenRegistration cancellation)
        : IDisposable
    {
        public void Dispose()
        {
            cancellation.Unregister();
            ended.SetResult();
        }
    }
}

/// <summary>Event IDs 1700 to 1799.</summary>
internal static partial class BackgroundLog
{
    [LoggerMessage(EventId = 1700, Level = LogLevel.Error,
        Message = "{Handler} hangs while processing run or message {Id}: it was canceled {Time} ago and has not "
            + "returned. It holds its key and its connection until it returns or the process exits. Pass its "
            + "cancellation token to every call that can block")]
    internal static partial void Hangs(ILogger logger, string handler, Guid id, TimeSpan time);
}
