using System.Threading.Channels;
using Catga.Background;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Tables;
using Catga.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>
/// Wakes the relay and the workers of other processes: through PostgreSQL, or else with a request to the leader.
/// </summary>
/// <remarks>
/// A notification is sent after the commit, because it would make all commits of the database wait for each other. If
/// it is lost, the relay finds the message when it looks the next time. The project uses Npgsql only while it is built:
/// applications on PostgreSQL have it, and the others never load it.
/// </remarks>
internal sealed class RelayNotifications(
    ApplicationDatabase database,
    OutboxWatch watch,
    TimeProvider clock,
    ILogger<RelayNotifications> logger,
    IClusterMessenger? cluster = null,
    JobSignals? jobs = null)
    : BackgroundService
{
    /// <summary>The pause between two requests to the leader, so that a busy node sends only a few.</summary>
    internal static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private const string OutboxChannel = "catga_outbox";
    private const string WorkChannel = "catga_work";

    // Under load, workers look for the next run anyway, and a notification for each one would cost more than the run.
    private static readonly TimeSpan WorkPause = TimeSpan.FromMilliseconds(15);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(30);

    // A message can be stored before the service runs.
    private Task _stored = watch.StoredForOthers.Next;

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
        static (context, _) => Task.FromResult(context.UsesPostgres()), cancellationToken);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        WorkRunner runner = new(Patience, (failure, _) => DatabaseOutboxLog.NotificationFailed(logger, failure), clock);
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

    /// <summary>Notifies the others when this process has stored messages that it does not publish.</summary>
    private async Task SendAsync(Func<CancellationToken, Task> notify, CancellationToken cancellationToken)
    {
        while (true)
        {
            await _stored.WaitAsync(cancellationToken).ConfigureAwait(false);
            _stored = watch.StoredForOthers.Next;
            await notify(cancellationToken).ConfigureAwait(false);
        }
    }

    private Task NotifyAllAsync(CancellationToken cancellationToken) => database.RunAsync(
        static (context, token) => context.ExecuteQuietlyAsync($"NOTIFY {OutboxChannel}", token), cancellationToken);

    // The name of a queue has only letters, digits and a few signs without a meaning in SQL.
    private async Task NotifyWorkersAsync(CancellationToken cancellationToken)
    {
        while (await _queues.Reader.WaitToReadAsync(cancellationToken).ConfigureAwait(false))
        {
            HashSet<string> queues = new(StringComparer.Ordinal);
            while (_queues.Reader.TryRead(out string? queue))
                queues.Add(queue.Replace("'", "", StringComparison.Ordinal));
            string statements = string.Join("; ", queues.Select(queue => $"NOTIFY {WorkChannel}, '{queue}'"));
            await database.RunAsync(
                (context, token) => context.ExecuteQuietlyAsync(statements, token), cancellationToken)
                .ConfigureAwait(false);
            await Task.Delay(WorkPause, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task NotifySchedulerAsync(CancellationToken cancellationToken)
    {
        await foreach (string queue in _queues.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
        {
            if (queue.Length == 0)
                watch.StoredForOthers.Fire();
        }
    }

    // Without a leader, there is nobody to notify.
    private async Task NotifyLeaderAsync(CancellationToken cancellationToken)
    {
        using TimeLimit limit = new(Patience, clock, cancellationToken);
        Task sending = cluster!.SendToLeaderAsync(new ReadOutbox(), limit.Token).AsTask();
        await sending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Delay(Pause, clock, cancellationToken).ConfigureAwait(false);
    }

    private async Task ListenAsync(CancellationToken cancellationToken)
    {
        if (jobs is null)
            await watch.RelayStarted.WaitAsync(cancellationToken).ConfigureAwait(false);
        await database.RunAsync<bool>(
            async (context, token) =>
            {
                await context.Database.OpenConnectionAsync(token).ConfigureAwait(false);
                while (true)
                {
                    // Repeated after a silence, so that a broken connection is noticed.
                    await context.ExecuteQuietlyAsync($"LISTEN {OutboxChannel}; LISTEN {WorkChannel}", token)
                        .ConfigureAwait(false);
                    watch.Changed.Fire();
                    jobs?.WakeAll();
                    await WaitForSilenceAsync((NpgsqlConnection)context.Database.GetDbConnection(), token)
                        .ConfigureAwait(false);
                }
            },
            cancellationToken).ConfigureAwait(false);
    }

    private async Task WaitForSilenceAsync(NpgsqlConnection connection, CancellationToken cancellationToken)
    {
        connection.Notification += Wake;
        try
        {
            while (await connection.WaitAsync(LongestSilence, cancellationToken).ConfigureAwait(false))
                cancellationToken.ThrowIfCancellationRequested();
        }
        finally
        {
            connection.Notification -= Wake;
        }

        void Wake(object sender, NpgsqlNotificationEventArgs notification)
        {
            if (notification.Channel == WorkChannel)
                jobs?.Wake(notification.Payload);
            else
                watch.Changed.Fire();
        }
    }
}
