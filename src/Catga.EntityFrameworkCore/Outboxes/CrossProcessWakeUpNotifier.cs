using System.Collections.Concurrent;
using System.Data.Common;
using System.Threading.Channels;
using Catga.Background;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>
/// Wakes the relay and the workers of other processes: through PostgreSQL, or else with a request to the leader.
/// </summary>
/// <remarks>
/// A notification is sent after the commit, because it would make all commits of the database wait for each other. If
/// it is lost, the relay finds the message at its next poll.
/// </remarks>
internal sealed class CrossProcessWakeUpNotifier(
    ApplicationDatabase database,
    OutboxPoller poller,
    TimeProvider clock,
    ILogger<CrossProcessWakeUpNotifier> logger,
    IClusterMessenger? cluster = null,
    JobSignals? jobs = null)
    : BackgroundService
{
    /// <summary>The delay between two requests to the leader, so that a busy node sends only a few.</summary>
    internal static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private const string OutboxChannel = "catga_outbox";
    private const string WorkChannel = "catga_work";

    // Under load, workers poll for the next run anyway, and a notification for each one would cost more than the run.
    private static readonly TimeSpan WorkerNotifyInterval = TimeSpan.FromMilliseconds(15);

    private static readonly TimeSpan NotifyTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ListenTimeout = TimeSpan.FromSeconds(30);

    // A message can be stored before the service runs, so subscribe now.
    private Task _messageStored = poller.StoredForOthers.Next;

    /// <summary>For each queue, the session whose notification has not come back yet.</summary>
    private readonly ConcurrentDictionary<string, int> _pendingSenders = new(StringComparer.Ordinal);

    private readonly Channel<string> _queues = Channel.CreateBounded<string>(
        new BoundedChannelOptions(capacity: 1_000) { FullMode = BoundedChannelFullMode.DropOldest });

    /// <summary>Wakes the loops of a queue, or of the scheduler if the name is empty.</summary>
    internal void WakeWorkers(string queue)
    {
        jobs?.Wake(queue);
        _queues.Writer.TryWrite(queue);
    }

    /// <summary>Whether the database can notify processes.</summary>
    internal Task<bool> IsSupportedAsync(CancellationToken cancellationToken) => database.RunAsync(
        static (context, _) => Task.FromResult(context.Dialect() is INotificationDialect), cancellationToken);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        RestartingTaskRunner runner =
            new(NotifyTimeout, (failure, _) => DatabaseOutboxLog.NotificationFailed(logger, failure), clock);
        if (await IsSupportedAsync(stoppingToken).ConfigureAwait(false))
        {
            await Task.WhenAll(
                runner.RunAsync(token => SendAsync(NotifyAllAsync, token), stoppingToken),
                runner.RunAsync(NotifyWorkersAsync, stoppingToken),
                runner.RunAsync(ListenAsync, stoppingToken)).ConfigureAwait(false);
        }
        else if (cluster is not null)
        {
            await Task.WhenAll(
                runner.RunAsync(token => SendAsync(NotifyLeaderAsync, token), stoppingToken),
                runner.RunAsync(NotifySchedulerAsync, stoppingToken)).ConfigureAwait(false);
        }
    }

    /// <summary>Notifies other processes when this one has stored messages that it does not publish.</summary>
    private async Task SendAsync(Func<CancellationToken, Task> notify, CancellationToken cancellationToken)
    {
        while (true)
        {
            await _messageStored.WaitAsync(cancellationToken).ConfigureAwait(false);
            _messageStored = poller.StoredForOthers.Next;
            await notify(cancellationToken).ConfigureAwait(false);
        }
    }

    private Task NotifyAllAsync(CancellationToken cancellationToken) => database.RunAsync(
        static (context, token) => context.ExecuteQuietlyAsync(DialectOf(context).Notify(OutboxChannel, ""), token),
        cancellationToken);

    private async Task NotifyWorkersAsync(CancellationToken cancellationToken)
    {
        while (await _queues.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false))
        {
            HashSet<string> queues = new(StringComparer.Ordinal);
            while (_queues.Reader.TryRead(out string? queue))
                queues.Add(queue);
            await database.RunAsync(
                (context, token) => context.RunQuietlyAsync(
                    () => CreateNotification(context, queues),
                    static (command, token) => command.ExecuteNonQueryAsync(token),
                    token),
                cancellationToken).ConfigureAwait(false);
            await Task.Delay(WorkerNotifyInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task NotifySchedulerAsync(CancellationToken cancellationToken)
    {
        await foreach (string queue in _queues.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
        {
            if (queue.Length == 0)
                poller.StoredForOthers.Fire();
        }
    }

    // Without a leader, there is nobody to notify.
    private async Task NotifyLeaderAsync(CancellationToken cancellationToken)
    {
        using TimeLimit limit = new(NotifyTimeout, clock, cancellationToken);
        Task sending = cluster!.SendToLeaderAsync(new ReadOutbox(), limit.Token).AsTask();
        await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Delay(Pause, clock, cancellationToken).ConfigureAwait(false);
    }

    private async Task ListenAsync(CancellationToken cancellationToken)
    {
        if (jobs is null)
            await poller.RelayStarted.WaitAsync(cancellationToken).ConfigureAwait(false);
        await database.RunAsync<bool>(
            async (context, token) =>
            {
                INotificationDialect dialect = DialectOf(context);
                string listen = $"{dialect.Listen(OutboxChannel)}; {dialect.Listen(WorkChannel)}";
                await context.Database.OpenConnectionAsync(token).ConfigureAwait(false);
                while (true)
                {
                    // LISTEN is repeated after an idle period, so that a broken connection is detected.
                    await context.ExecuteQuietlyAsync(listen, token).ConfigureAwait(false);
                    poller.Changed.Fire();
                    jobs?.WakeAll();
                    await dialect.ReceiveAsync(context.Database.GetDbConnection(), Wake, ListenTimeout, token)
                        .ConfigureAwait(false);
                }
            },
            cancellationToken).ConfigureAwait(false);
    }

    private DbCommand CreateNotification(DbContext context, HashSet<string> queues)
    {
        DbConnection connection = context.Database.GetDbConnection();
        foreach (string queue in queues)
            _pendingSenders[queue] = DialectOf(context).SessionOf(connection);
        DbCommand command = connection.CreateCommand();
        command.CommandText = string.Join("; ", queues.Select(queue => DialectOf(context).Notify(WorkChannel, queue)));
        return command;
    }

    // This process has already woken its workers. It skips only one notification, because hosts can share a pool.
    private void Wake(string channel, string queue, int sender)
    {
        if (channel != WorkChannel)
            poller.Changed.Fire();
        else if (!_pendingSenders.TryRemove(KeyValuePair.Create(queue, sender)))
            jobs?.Wake(queue);
    }

    private static INotificationDialect DialectOf(DbContext context) => (INotificationDialect)context.Dialect();
}
