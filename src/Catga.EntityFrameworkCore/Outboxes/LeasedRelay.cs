using Catga.Background;
using Catga.EntityFrameworkCore.Leases;
using Catga.Outbox;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>Publishes the messages of the outbox while this process has the lease.</summary>
/// <remarks>
/// On PostgreSQL, the processes notify the one that has the lease. On other databases, the one that stores a message
/// takes the lease, and releases it when there is nothing more to publish.
/// </remarks>
internal sealed class LeasedRelay(
    WorkLease lease,
    OutboxRelay relay,
    OutboxPoller poller,
    CrossProcessWakeUpNotifier notifications,
    IOptions<EntityFrameworkOptions> options,
    TimeProvider clock,
    ILogger<LeasedRelay> logger) : BackgroundService
{
    private static readonly FencingToken Newest = new(long.MaxValue);

    private bool _areNotified;
    private bool _hasWaited;
    private bool _hasResigned;

    /// <summary>How long this process keeps the lease without a message, and waits while another one has it.</summary>
    private TimeSpan LeaseWait => _areNotified || lease.RenewalInterval < options.Value.PollingInterval
        ? lease.RenewalInterval
        : options.Value.PollingInterval;

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // Messages can wait for a lease to expire, and that must not cause a warning about a missing relay.
        poller.StartRelay();
        relay.CanResign = true;
        return new RestartingTaskRunner(
            LeaseWait, (failure, pause) => DatabaseOutboxLog.RelayFailed(logger, failure, pause), clock, relay.Progress)
            .RunAsync(TakeAsync, RelayAsync, stoppingToken);
    }

    private async ValueTask<HeldLease?> TakeAsync(CancellationToken cancellationToken)
    {
        // The delay gives other processes time to notice that the lease is free.
        if (Interlocked.Exchange(ref _hasResigned, value: false))
            await Task.Delay(lease.RenewalInterval * 2, clock.Real(), cancellationToken).ConfigureAwait(false);

        // After a failure, the health check must learn that the database is back, even if no message arrives.
        _areNotified = await notifications.IsSupportedAsync(cancellationToken).ConfigureAwait(false);
        if (!_areNotified && relay.Progress?.Failure is null)
            await poller.WaitAsync(Newest, cancellationToken).ConfigureAwait(false);
        HeldLease? held = await lease.TakeOrWaitAsync(LeaseWait, cancellationToken).ConfigureAwait(false);

        // Behind a pooler, no notification arrives, and a new relay has not yet found a message of another process.
        if (held is not null && _hasWaited && _areNotified)
            poller.ExpectOthers();
        _hasWaited = held is null;
        return held;
    }

    private async Task RelayAsync(HeldLease held, CancellationToken cancellationToken)
    {
        TimeSpan idleLimit = _areNotified ? Timeout.InfiniteTimeSpan : LeaseWait;
        if (await relay.RunAsync(held.Token, idleLimit, whenAccepted: null, cancellationToken).ConfigureAwait(false)
            is { } error)
        {
            DatabaseOutboxLog.Replaced(logger, error.Message);
        }

        _hasResigned = relay.HasResigned;

        // The release is a write, for which SQLite can block the thread. That must not be the thread of a test's clock.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
    }
}
