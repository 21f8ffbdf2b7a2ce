using Catga.EntityFrameworkCore.Tables;
using Catga.Work;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Catga.EntityFrameworkCore.Outboxes;

/// <summary>Lets the processes that share a PostgreSQL database wake the one that publishes the messages.</summary>
/// <remarks>
/// A notification is sent after the commit, because it would make all commits of the database wait for each other. If
/// it is lost, the relay finds the message when it looks the next time. The project uses Npgsql only while it is built:
/// applications on PostgreSQL have it, and the others never load it.
/// </remarks>
internal sealed class PostgresNotifications(
    ApplicationDatabase database, OutboxWatch watch, TimeProvider clock, ILogger<PostgresNotifications> logger)
    : BackgroundService
{
    private const string Channel = "catga_outbox";

    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestSilence = TimeSpan.FromSeconds(30);

    // A message can be stored before the service runs.
    private Task _stored = watch.StoredForOthers.Next;

    /// <summary>Whether the database can notify processes.</summary>
    internal Task<bool> IsSupportedAsync(CancellationToken cancellationToken) => database.RunAsync(
        static (context, _) => Task.FromResult(context.UsesPostgres()), cancellationToken);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (await IsSupportedAsync(stoppingToken).ConfigureAwait(false))
        {
            WorkRunner runner =
                new(PauseAfterFailure, (failure, _) => DatabaseOutboxLog.NotificationFailed(logger, failure), clock);
            await Task.WhenAll(runner.RunAsync(SendAsync, stoppingToken), runner.RunAsync(ListenAsync, stoppingToken))
                .ConfigureAwait(false);
        }
    }

    /// <summary>Notifies the others when this process has stored messages that it does not publish.</summary>
    private async Task SendAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _stored.WaitAsync(cancellationToken).ConfigureAwait(false);
            _stored = watch.StoredForOthers.Next;
            await database.RunAsync(
                static (context, token) => context.ExecuteQuietlyAsync($"NOTIFY {Channel}", token), cancellationToken)
                .ConfigureAwait(false);
        }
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
