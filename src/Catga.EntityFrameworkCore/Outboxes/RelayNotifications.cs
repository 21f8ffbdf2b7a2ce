using Catga.Background;
using Catga.Cluster;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>Wakes the relay of another process: through PostgreSQL, or else with a request to the leader.</summary>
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
    IClusterMessenger? cluster = null)
    : BackgroundService
{
    /// <summary>The pause between two requests to the leader, so that a busy node sends only a few.</summary>
    internal static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private const string Channel = "catga_outbox";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(30);

    // A message can be stored before the service runs.
    private Task _stored = watch.StoredForOthers.Next;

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
                runner.RunAsync(ListenAsync, stoppingToken)).ConfigureAwait(false);
        }
        else if (cluster is not null)
        {
            await runner.RunAsync(token => SendAsync(NotifyLeaderAsync, token), stoppingToken).ConfigureAwait(false);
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
        static (context, token) => context.ExecuteQuietlyAsync($"NOTIFY {Channel}", token), cancellationToken);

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
        await watch.RelayStarted.WaitAsync(cancellationToken).ConfigureAwait(false);
        await database.RunAsync<bool>(
            async (context, token) =>
            {
                await context.Database.OpenConnectionAsync(token).ConfigureAwait(false);
                while (true)
                {
                    // Repeated after a silence, so that a broken connection is noticed.
                    await context.ExecuteQuietlyAsync($"LISTEN {Channel}", token).ConfigureAwait(false);
                    do
                    {
                        watch.Changed.Fire();
                    }
                    while (await WaitAsync((NpgsqlConnection)context.Database.GetDbConnection(), token)
                        .ConfigureAwait(false));
                }
            },
            cancellationToken).ConfigureAwait(false);
    }

    private static Task<bool> WaitAsync(NpgsqlConnection connection, CancellationToken cancellationToken) =>
        connection.WaitAsync(LongestSilence, cancellationToken);
}
