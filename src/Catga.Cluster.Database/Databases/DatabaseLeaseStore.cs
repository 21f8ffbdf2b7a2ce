using System.Data.Common;
using Catga.Cluster.Leases;
using Catga.Cluster.Leadership;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Leases;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.Cluster.Database.Databases;

/// <summary>Keeps the leases in a table of the application's database.</summary>
/// <remarks>It has a dedicated connection, so renewals do not wait when the application exhausts the pool.</remarks>
internal sealed class DatabaseLeaseStore : ILeaseStore, ISessionLocks, IDisposable
{
    private const string FileLock = "the write lock on the database file";
    private const string RowLock = "the lock on the row 'leader' in CatgaLeases or CatgaFences";

    private readonly ApplicationDatabase _database;
    private readonly TimeSpan _statementTimeout;
    private readonly Dialect _dialect;
    private readonly string _lock;
    private readonly ProcessHeartbeat? _heartbeat;
    private readonly ThreadPoolStarvationMonitor? _pool;
    private LeaseConnection? _connection;
    private Task _runningTask = Task.CompletedTask;
    private LeaseRecord? _unchangedLease;
    private volatile bool _isLocked;

    /// <summary>Checks the model of the context, but does not connect.</summary>
    /// <exception cref="InvalidOperationException">The model does not contain the table.</exception>
    public DatabaseLeaseStore(
        ApplicationDatabase database,
        ProcessHeartbeat? heartbeat = null,
        DatabaseEngineOptions? options = null,
        ThreadPoolStarvationMonitor? pool = null)
    {
        _database = database;
        _heartbeat = heartbeat;
        _pool = pool;
        _statementTimeout = LeaseAcquisitionPolicy.RenewalOf((options ?? new()).Lease);
        using AsyncServiceScope scope = database.Open(out DbContext context);
        TableCreation.RequireTables(context);
        _dialect = context.Dialect();
        _lock = _dialect.HasOneWriter ? FileLock : RowLock;
        Own = SessionTag.IsSupported(context) ? database.Process : null;
        DbConnection connection = context.Database.GetDbConnection();
        string? schema = context.Model.FindEntityType(typeof(LeaseRow))!.GetSchema();
        Address = TextHashId.Of($"{connection.DataSource}/{connection.Database}/{schema}");
    }

    /// <summary>A hash of the names of the server, the database and the schema.</summary>
    public Guid Address { get; }

    public long? Own { get; }

    public string? AwaitedLock => _isLocked
        ? $"This node is waiting for {_lock}. A frozen process may hold it. End that process or its session."
        : null;

    public async Task<IReadOnlyList<LeaseRecord>> ReadAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<LeaseRecord> records = [];
        try
        {
            return records = await RunAsync(
                static (connection, token) => connection.ReadAsync(token), cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            // If a row can be read, but an update of the same row has timed out, that update is blocked by a lock.
            _isLocked = records.Any(
                record => record.Name == _unchangedLease?.Name && record.Version == _unchangedLease.Version);
            _unchangedLease = _isLocked ? _unchangedLease : null;
        }
    }

    public async Task<bool> TryChangeAsync(LeaseRecord? seen, LeaseRecord? next, CancellationToken cancellationToken)
    {
        try
        {
            return await RunAsync(
                (connection, token) => connection.TryChangeAsync(seen, next, token), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (seen?.Name == LeaseRecord.Leader || _lock == FileLock)
        {
            _unchangedLease = seen;
            throw;
        }
    }

    public Task<bool> TryHoldAsync(CancellationToken cancellationToken) =>
        RunAsync((connection, token) => connection.TryHoldAsync(Own!.Value, token), cancellationToken);

    public Task<bool> IsFreeAsync(long process, CancellationToken cancellationToken) =>
        RunAsync((connection, token) => connection.IsFreeAsync(process, token), cancellationToken);

    public Task<bool> IsHeldHereAsync(long process, CancellationToken cancellationToken) =>
        RunAsync((connection, token) => connection.IsHeldHereAsync(process, token), cancellationToken);

    public void RecordProcessExit(long process) => _heartbeat?.RecordProcessExit(process);

    // After a failed startup, the connection may still be opening. Closing it now would throw and hide the real error.
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _connection, null) is not { } connection)
            return;

        if (_runningTask.IsCompleted)
            connection.Dispose();
        else
            _ = connection.DisposeAfterAsync(_runningTask);
    }

    // Some drivers do not return when the server hangs. The work is then abandoned, and its connection is not reused.
    private async Task<T> RunAsync<T>(
        Func<LeaseConnection, CancellationToken, Task<T>> work, CancellationToken cancellationToken)
    {
        LeaseConnection connection = _connection ??= new LeaseConnection(_database, _statementTimeout, _pool);
        Task<T> running = connection.BeginAsync(() => work(connection, cancellationToken));
        _runningTask = running;
        try
        {
            return await running.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            _ = Interlocked.Exchange(ref _connection, null)?.DisposeAfterAsync(running);
            await _database.HandleFailureAsync(failure, cancellationToken).ConfigureAwait(false);
            if (_dialect.Classify(failure) == DatabaseError.MissingTable)
            {
                throw new InvalidOperationException(
                    "The database does not have the CatgaLeases table. Add a migration, or call CreateCatgaTablesAsync "
                    + "once.", failure);
            }

            throw;
        }
    }
}
