using Catga.Background;
using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Leases;

/// <summary>A lease that this process has taken. It is renewed until it is given back or lost.</summary>
internal sealed class HeldLease : IWorkPermit
{
    private readonly CancellationTokenSource _lost = new();
    private readonly CancellationTokenSource _givenBack = new();
    private readonly WorkLease _lease;
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;
    private readonly Task _renewing;

    internal HeldLease(WorkLease lease, FencingToken token, TimeProvider clock, ILogger logger)
    {
        (_lease, Token, _clock, _logger, Ending) = (lease, token, clock, logger, _lost.Token);
        _renewing = RenewAsync();
    }

    public CancellationToken Ending { get; }

    internal FencingToken Token { get; }

    public async ValueTask DisposeAsync()
    {
        await _givenBack.CancelAsync().ConfigureAwait(false);
        await _renewing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _givenBack.Dispose();

        // The next process need not wait for the end of the lease. If the database does not answer, it has to.
        using CancellationTokenSource timeout = new(_lease.Length, _clock);
        await _lease.ReleaseAsync(Token, timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task RenewAsync()
    {
        // The clocks of two processes can run at different speeds, so this one ends before another one takes over.
        TimeSpan longestSilence = _lease.Length * 0.75;
        TimeSpan pause = _lease.RenewalInterval;
        for (long confirmed = _clock.GetTimestamp(); ;)
        {
            await Task.Delay(pause, _clock, _givenBack.Token).ConfigureAwait(false);
            long now = _clock.GetTimestamp();
            try
            {
                // SQLite blocks the thread while another transaction writes, and that can be the thread of a timer.
                if (!await Task.Run(() => _lease.RenewAsync(Token, _givenBack.Token)).ConfigureAwait(false))
                    break;

                // A slow renewal has still found that no other process has the lease. The next one follows at once.
                confirmed = now;
                pause = _clock.GetElapsedTime(now) < _lease.RenewalInterval ? _lease.RenewalInterval : TimeSpan.Zero;
            }
            catch (Exception failure) when (!_givenBack.IsCancellationRequested)
            {
                WorkLeaseLog.RenewalFailed(_logger, failure, _lease.Resource);
                pause = _lease.RenewalInterval;
                if (_lease.EndsInSilence && _clock.GetElapsedTime(confirmed) > longestSilence)
                    break;
            }
        }

        WorkLeaseLog.Lost(_logger, _lease.Resource);
        await _lost.CancelAsync().ConfigureAwait(false);
    }
}

/// <summary>Event ids 4700 to 4799.</summary>
internal static partial class WorkLeaseLog
{
    [LoggerMessage(EventId = 4700, Level = LogLevel.Warning,
        Message = "This process cannot confirm to the database that it still does the work '{Work}'")]
    internal static partial void RenewalFailed(ILogger logger, Exception exception, string work);

    [LoggerMessage(EventId = 4701, Level = LogLevel.Warning,
        Message = "This process has lost the lease of the work '{Work}', so what it has begun can be done again. If "
            + "the process or its database is often as slow as this, raise Catga:Database:RelayLease")]
    internal static partial void Lost(ILogger logger, string work);

    [LoggerMessage(EventId = 4750, Level = LogLevel.Warning,
        Message = "This process has ended {Count} database sessions of another one, which has been silent for "
            + "{Silence}. Their transactions are undone. That process is frozen, or cut off from the database")]
    internal static partial void SessionsEnded(ILogger logger, int count, TimeSpan silence);

    [LoggerMessage(EventId = 4751, Level = LogLevel.Warning,
        Message = "This process cannot look for frozen processes in the database, so their locks can hold it up. It "
            + "tries again until that works. Catga:Database:EndsFrozenTransactions turns this off")]
    internal static partial void WatchFailed(ILogger logger, Exception exception);
}
