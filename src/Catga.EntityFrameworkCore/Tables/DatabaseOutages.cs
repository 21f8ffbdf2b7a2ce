using System.Data.Common;
using Catga.Background;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Tables;

/// <summary>Probes the application's database after a failure, until it responds.</summary>
/// <remarks>The probe bypasses Entity Framework, which would log an error for each attempt.</remarks>
internal sealed class DatabaseOutages(DatabaseScopes scopes, Type contextType, ILogger logger)
    : IServerOutages, IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _stopped = new();
    private readonly Lock _lock = new();
    private Task<Task?> _check = Task.FromResult<Task?>(null);

    public Task<Task?> FindOutageAsync()
    {
        lock (_lock)
        {
            if (!_check.IsCompleted || _check.GetAwaiter().GetResult() is { IsCompleted: false })
                return _check;

            using (ExecutionContext.SuppressFlow())
                return _check = Task.Run<Task?>(CheckAsync);
        }
    }

    /// <summary>Whether an exception says that the server is unreachable, is starting, or is shutting down.</summary>
    internal static bool IsLostConnection(Exception? failure) => failure switch
    {
        null => false,
        DbException { SqlState: ['0', '8', ..] or ['5', '7', 'P', '0', '1' or '2' or '3'] } => true,
        DbException { InnerException: IOException or System.Net.Sockets.SocketException } => true,
        _ => IsLostConnection(failure.InnerException),
    };

    /// <summary>Probes the database once, and returns whether it has responded in time.</summary>
    /// <returns>Null if no connection became available, which a busy pool causes too.</returns>
    internal async Task<bool?> RespondsAsync()
    {
        long? openedAt = null;
        Exception? failure = await ProbeAsync(() => openedAt = TimeProvider.System.GetTimestamp(), ProbeTimeout * 2)
            .ConfigureAwait(false);
        return failure is not null && IsLostConnection(failure) ? false
            : openedAt is { } start ? failure is null && TimeProvider.System.GetElapsedTime(start) < ProbeTimeout
            : null;
    }

    public void Dispose() => _stopped.Cancel();

    private async Task<Task?> CheckAsync() =>
        await ProbeAsync().ConfigureAwait(false) is { } failure ? WatchAsync(failure) : null;

    private async Task WatchAsync(Exception failure)
    {
        long start = TimeProvider.System.GetTimestamp();
        DatabaseOutageLog.Began(logger, failure);
        do
            await Task.Delay(Interval, _stopped.Token).ConfigureAwait(false);
        while (await ProbeAsync().ConfigureAwait(false) is not null);

        long seconds = (long)TimeProvider.System.GetElapsedTime(start).TotalSeconds;
        DatabaseOutageLog.Ended(logger, seconds);
    }

    /// <summary>Returns why the database does not respond; null if it does, or if the probe cannot tell.</summary>
    private async Task<Exception?> ProbeAsync(Action? onOpened = null, TimeSpan? timeout = null)
    {
        using CancellationTokenSource limit = new(timeout ?? ProbeTimeout);
        try
        {
            AsyncServiceScope scope = scopes.Open(contextType, out DbContext context);
            await using (scope.ConfigureAwait(false))
                await QueryAsync(context.Database.GetDbConnection(), onOpened, limit.Token).ConfigureAwait(false);
            return null;
        }
        catch (Exception failure) when (failure is not OutOfMemoryException)
        {
            // An interceptor of the application can supply the password, so a refused login proves no outage.
            return failure is DbException { IsTransient: true }
                || failure.GetBaseException() is System.Net.Sockets.SocketException
                    ? failure
                    : null;
        }
    }

    private static async Task QueryAsync(DbConnection connection, Action? onOpened, CancellationToken cancellationToken)
    {
        if (connection.State != System.Data.ConnectionState.Closed)
            return; // The application owns the connection.

        await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            onOpened?.Invoke();
            using DbCommand command = connection.CreateCommand();
            command.CommandText = "SELECT 1";
            await command.ExecuteScalarAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await connection.CloseAsync().ConfigureAwait(false);
        }
    }
}

/// <summary>Event IDs 4190 to 4199.</summary>
internal static partial class DatabaseOutageLog
{
    [LoggerMessage(EventId = 4190, Level = LogLevel.Warning,
        Message = "The database is unreachable. Background work waits until it is back")]
    internal static partial void Began(ILogger logger, Exception exception);

    [LoggerMessage(EventId = 4191, Level = LogLevel.Information,
        Message = "The database is back after {Seconds} s. Background work resumes")]
    internal static partial void Ended(ILogger logger, long seconds);
}
