using System.Data.Common;
using Catga.Background;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;

namespace Catga.EntityFrameworkCore.Leases;

/// <summary>Detects a connection pooler, and reduces background work when the heartbeat has to wait in it.</summary>
/// <remarks>
/// A pooler such as PgBouncer assigns a session per transaction, so the heartbeat has no dedicated one. The number of
/// sessions is unknown. Only a wait shows that transactions are using them all.
/// </remarks>
internal sealed class ConnectionPoolerMonitor
{
    private const string Problem =
        "The heartbeat is waiting for a session from a connection pooler such as PgBouncer. See the log.";

    private readonly FailureStreaks _waits = new(forgetAfter: TimeSpan.FromMinutes(1), TimeProvider.System);
    private readonly BackgroundConnections? _connections;
    private readonly ILogger _logger;
    private bool? _isFound;
    private bool _isWaiting;

    public ConnectionPoolerMonitor(
        StalledWorkMonitor monitor, ILogger<ProcessHeartbeat> logger, BackgroundConnections? connections = null)
    {
        _logger = logger;
        _connections = connections;
        monitor.ProblemSources.Enqueue(() => _waits.Find(failures: 1, TimeSpan.Zero).Select(_ => Problem));
    }

    internal bool IsFound => _isFound == true;

    /// <summary>Makes the first heartbeat check for a pooler, and each one record that it has succeeded.</summary>
    internal void AddTo(HeartbeatBatch batch)
    {
        DbConnection connection = batch.Context.Database.GetDbConnection();
        if (_isFound is null && batch.Context.Dialect().IsBehindPooler(connection) is { } question)
        {
            DbCommand command = connection.CreateCommand();
            command.CommandText = question;
            batch.Read(command, row => _isFound = row.GetBoolean(0));
        }

        batch.Then(_ =>
        {
            _isWaiting = false;
            return Task.CompletedTask;
        });
    }

    /// <summary>Records that the pooler has accepted a new connection, but does not respond to its statement.</summary>
    internal void RecordWait()
    {
        _waits.Extend(Problem);
        if (Interlocked.Exchange(ref _isWaiting, value: true))
            return;

        WorkLeaseLog.WaitsForPooler(_logger);
        if (_connections?.Halve() is { } limit)
            WorkLeaseLog.ConnectionsLowered(_logger, limit);
    }
}
