using Catga.Background;
using Catga.EntityFrameworkCore.Tables;
using Catga.Outbox;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>Warns when this process stores messages and no process publishes them.</summary>
/// <remarks>A relay claims the oldest message at once. If it is still there after a while, no relay runs.</remarks>
internal sealed class MissingRelayCheck(
    ApplicationDatabase database,
    OutboxPoller poller,
    RelayRegistration relays,
    CustomRelayMonitor customRelay,
    TimeProvider clock,
    ILogger<MissingRelayCheck> logger)
    : BackgroundService
{
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(10);

    // A message can be stored before the service runs, so subscribe now.
    private Task _messageStored = poller.StoredForOthers.Next;

    // The services that need the database already report that it is down, so log nothing.
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        new RestartingTaskRunner(GracePeriod, logFailure: static (_, _) => { }, clock)
            .RunAsync(CheckAsync, stoppingToken);

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        // A custom relay claims nothing, so its messages would look abandoned.
        while (!relays.IsCustom && !poller.RelayStarted.IsCompleted)
        {
            await Task.WhenAny(_messageStored, poller.RelayStarted).WaitAsync(cancellationToken).ConfigureAwait(false);
            _messageStored = poller.StoredForOthers.Next;
            if (await FindOldestAsync(cancellationToken).ConfigureAwait(false) is not { } oldest)
                continue;

            await Task.Delay(GracePeriod, clock, cancellationToken).ConfigureAwait(false);
            bool hasNoRelay = !(relays.HasLeaderTask && customRelay.HasFetched)
                && await FindOldestAsync(cancellationToken).ConfigureAwait(false) == oldest;
            if (hasNoRelay && !poller.HasNoRelay)
                DatabaseOutboxLog.HasNoRelay(logger);
            poller.HasNoRelay = hasNoRelay;
        }

        poller.HasNoRelay = false;
    }

    private async Task<long?> FindOldestAsync(CancellationToken cancellationToken) => poller.RelayStarted.IsCompleted
        ? null
        : await database.RunAsync(
            static (context, token) => context.Set<OutboxRow>()
                .Where(row => row.State == OutboxState.Ready && !row.IsClaimed)
                .OrderBy(row => row.Position)
                .Select(row => (long?)row.Position)
                .FirstOrDefaultAsync(token),
            cancellationToken).ConfigureAwait(false);
}
