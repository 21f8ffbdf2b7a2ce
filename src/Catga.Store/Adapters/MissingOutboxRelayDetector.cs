using Catga.Outbox;
using Catga.Store.Machine;
using Catga.Store.Outboxes;

namespace Catga.Store.Adapters;

/// <summary>Notices that messages wait in the outbox and nothing in the application sends them.</summary>
/// <remarks>
/// A relay claims the oldest message at once, whatever happens to the message afterwards. So if the same message is
/// there and unclaimed at two checks, no relay runs.
/// </remarks>
internal sealed class MissingOutboxRelayDetector(
    StoreLogClient log, RelayRegistration relays, TimeProvider clock, ILogger<MissingOutboxRelayDetector>? logger =
        null)
    : BackgroundService
{
    internal const string Advice =
        "Messages are waiting in the outbox, but nothing is sending them. Call AddOutboxProcessor() where you "
        + "register the services. If your own task sends them, register it with AddOutboxProcessor<TTask>() "
        + "instead";

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private volatile bool _hasNoSender;
    private volatile bool _isReadByApplication = relays.IsCustom;

    /// <summary>Whether messages are waiting and no relay is sending them.</summary>
    internal bool HasNoSender => _hasNoSender;

    /// <summary>Records that the application reads the messages itself, and so needs no relay.</summary>
    internal void MarkAsRead() => _isReadByApplication = true;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        long? before = null;
        try
        {
            while (true)
            {
                await Task.Delay(Interval, clock, stoppingToken).ConfigureAwait(false);

                // Without a leader, no relay runs, and the health check of the cluster says so.
                long? now = _isReadByApplication || log.Status.LeaderEndpoint is null
                    ? null
                    : OutboxQueue.FindUnclaimed(log.State, log.Time);
                bool hasNoSender = now is not null && now == before;
                if (hasNoSender && !_hasNoSender && logger is not null)
                    MissingOutboxRelayLog.HasNoSender(logger);
                _hasNoSender = hasNoSender;
                before = now;
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The node stops.
        }
    }
}

/// <summary>Event IDs 4200 to 4299.</summary>
internal static partial class MissingOutboxRelayLog
{
    [LoggerMessage(EventId = 4200, Level = LogLevel.Warning, Message = MissingOutboxRelayDetector.Advice)]
    internal static partial void HasNoSender(ILogger logger);
}
