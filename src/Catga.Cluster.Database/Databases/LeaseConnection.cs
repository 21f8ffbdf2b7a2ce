using System.Data;
using System.Data.Common;
using System.Text.Json;
using Catga.Cluster.Leases;
using Catga.Cluster.Leadership;
using Catga.EntityFrameworkCore.Dialects;
using Catga.EntityFrameworkCore.Tables;
using Microsoft.EntityFrameworkCore;

namespace Catga.Cluster.Database.Databases;

/// <summary>An open connection with the statements that read and change the leases.</summary>
/// <remarks>A takeover needs the thread pool. A renewal does not, unless the client cannot block.</remarks>
internal sealed class LeaseConnection : IDisposable
{
    private readonly AsyncServiceScope _scope;
    private readonly DbContext _context;
    private readonly TableStatements _leases;
    private readonly TableStatements _fences;
    private readonly DedicatedStatementRunner _statements;
    private readonly ThreadPoolStarvationMonitor? _pool;

    public LeaseConnection(ApplicationDatabase database, TimeSpan statementTimeout, ThreadPoolStarvationMonitor? pool)
    {
        _pool = pool;
        _scope = database.Open(out _context);
        _leases = new TableStatements(_context, typeof(LeaseRow));
        _fences = new TableStatements(_context, typeof(FenceRow));
        _statements = new DedicatedStatementRunner(statementTimeout);
    }

    private DbConnection Connection => _context.Database.GetDbConnection();

    /// <inheritdoc cref="DedicatedStatementRunner.BeginAsync"/>
    public Task<T> BeginAsync<T>(Func<Task<T>> work) => _statements.BeginAsync(work);

    public async Task<IReadOnlyList<LeaseRecord>> ReadAsync(CancellationToken cancellationToken)
    {
        await OpenAsync(cancellationToken).ConfigureAwait(false);
        DbCommand select = _leases.Select(
            nameof(LeaseRow.Name), nameof(LeaseRow.Version), nameof(LeaseRow.Epoch), nameof(LeaseRow.Holder),
            nameof(LeaseRow.Milliseconds), nameof(LeaseRow.Node));
        return await _statements
            .RunAsync(select, () => ReadAll(select), token => select.ReadAsync(Read, token), cancellationToken)
            .ConfigureAwait(false);
    }

    public Task<bool> TryHoldAsync(long process, CancellationToken cancellationToken) =>
        QueryLockAsync(locks => locks.TryHold(Connection, process), cancellationToken);

    public Task<bool> IsFreeAsync(long process, CancellationToken cancellationToken) =>
        QueryLockAsync(locks => locks.IsFree(process), cancellationToken);

    public Task<bool> IsHeldHereAsync(long process, CancellationToken cancellationToken) =>
        QueryLockAsync(locks => locks.IsHeldHere(process), cancellationToken);

    public async Task<bool> TryChangeAsync(LeaseRecord? seen, LeaseRecord? next, CancellationToken cancellationToken)
    {
        await OpenAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            // A new leader takes the lease and fences off the former leader in one transaction.
            return next is { Name: LeaseRecord.Leader, IsHeld: true } && next.Epoch != seen?.Epoch
                ? await TryTakeOverAsync(seen, next, cancellationToken).ConfigureAwait(false)
                : await WriteAsync(seen, next, transaction: null, cancellationToken).ConfigureAwait(false);
        }
        catch (DbException) when (seen is null)
        {
            // If the lease now exists, another process inserted it concurrently. Otherwise, the error is a real one.
            if ((await ReadAsync(cancellationToken).ConfigureAwait(false)).All(record => record.Name != next!.Name))
                throw;
            return false;
        }
    }

    public async Task DisposeAfterAsync(Task running)
    {
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Dispose();
    }

    public void Dispose()
    {
        // The context can return to a pool, and must not keep the connection.
        _statements.Dispose();
        Connection.Close();
        _scope.Dispose();
    }

    /// <summary>Queries a session's named lock. The lock is only a hint, and protects no data.</summary>
    private async Task<bool> QueryLockAsync(Func<INamedLockDialect, string> query, CancellationToken cancellationToken)
    {
        await OpenAsync(cancellationToken).ConfigureAwait(false);
        if (_context.Dialect() is not INamedLockDialect locks)
            return false;

        DbCommand command = Connection.CreateCommand();
        command.CommandText = query(locks);
        try
        {
            return await _statements
                .RunAsync(command, command.ExecuteScalar, command.ExecuteScalarAsync, cancellationToken)
                .ConfigureAwait(false) is 1 or 1L;
        }
        catch (DbException) when (Connection.State == ConnectionState.Open)
        {
            // Some servers refuse named locks. The election must work without the hint.
            return false;
        }
    }

    private async Task<bool> TryTakeOverAsync(LeaseRecord? seen, LeaseRecord next, CancellationToken cancellationToken)
    {
        IdleTransactionTimeout timeout = new(_context);
        DbTransaction transaction = await Connection.BeginTransactionAsync(cancellationToken).ConfigureAwait(false);
        await using (timeout.ConfigureAwait(false))
        await using (transaction.ConfigureAwait(false))
        {
            // This process can freeze too, before the commit.
            TimeSpan lease = TimeSpan.FromMilliseconds(next.Milliseconds);
            if (await timeout.PrepareAsync(lease / 2, cancellationToken).ConfigureAwait(false) is { Length: > 0 } guard)
                await Connection.AskAsync(guard.TrimEnd(), transaction, cancellationToken).ConfigureAwait(false);

            if (!await WriteAsync(seen, next, transaction, cancellationToken).ConfigureAwait(false))
                return false;

            // This waits until the transactions that the former leader is committing have ended.
            (string, object?) token = (nameof(FenceRow.Token), next.Epoch);
            (string, object?) resource = (nameof(FenceRow.Resource), LeaseRecord.Leader);
            if (await RunAsync(_fences.Update([token], resource), transaction, cancellationToken)
                    .ConfigureAwait(false) == 0)
            {
                await RunAsync(_fences.Insert(resource, token), transaction, cancellationToken).ConfigureAwait(false);
            }

            await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
            return true;
        }
    }

    private async Task<bool> WriteAsync(
        LeaseRecord? seen, LeaseRecord? next, DbTransaction? transaction, CancellationToken cancellationToken)
    {
        if (seen is null)
        {
            (string, object?) name = (nameof(LeaseRow.Name), next!.Name);
            return await RunAsync(_leases.Insert([name, .. ValuesOf(next)]), transaction, cancellationToken)
                .ConfigureAwait(false) == 1;
        }

        (string, object?)[] where =
        [
            (nameof(LeaseRow.Name), seen.Name),
            (nameof(LeaseRow.Version), seen.Version),
            (nameof(LeaseRow.Holder), seen.Holder),
        ];
        DbCommand change = next is null ? _leases.Delete(where) : _leases.Update(ValuesOf(next), where);
        return await RunAsync(change, transaction, cancellationToken).ConfigureAwait(false) == 1;
    }

    private static (string, object?)[] ValuesOf(LeaseRecord record) =>
    [
        (nameof(LeaseRow.Version), record.Version),
        (nameof(LeaseRow.Epoch), record.Epoch),
        (nameof(LeaseRow.Holder), record.Holder),
        (nameof(LeaseRow.Milliseconds), record.Milliseconds),
        (nameof(LeaseRow.Node),
            record.Node is null ? null : JsonSerializer.Serialize(record.Node, LeaseJson.Default.NodeDescription)),
    ];

    private static List<LeaseRecord> ReadAll(DbCommand select)
    {
        using DbDataReader reader = select.ExecuteReader();
        List<LeaseRecord> records = [];
        while (reader.Read())
            records.Add(Read(reader));
        return records;
    }

    private static LeaseRecord Read(DbDataReader reader)
    {
        int column = 0;
        return new()
        {
            Name = reader.GetString(column++),
            Version = reader.GetInt64(column++),
            Epoch = reader.GetInt64(column++),
            Holder = reader.GetString(column++),
            Milliseconds = reader.GetInt64(column++),
            Node = reader.IsDBNull(column)
                ? null
                : JsonSerializer.Deserialize(reader.GetString(column), LeaseJson.Default.NodeDescription),
        };
    }

    // Bypass the context, which would retry a failed attempt and hide the cause in the meantime.
    private async Task OpenAsync(CancellationToken cancellationToken)
    {
        if (Connection.State == ConnectionState.Open)
            return;

        // An asynchronous opening would wait for the starved pool, and the lease would run out meanwhile.
        if (_pool is { IsBusy: true })
            await _statements.OpenAsync(Connection, cancellationToken).ConfigureAwait(false);
        else
            await Connection.OpenAsync(cancellationToken).ConfigureAwait(false);
        await RowCountInterceptor.ShowAsync(_context, cancellationToken).ConfigureAwait(false);
        await IsolationResetInterceptor.ResetAsync(_context, cancellationToken).ConfigureAwait(false);
    }

    private Task<int> RunAsync(DbCommand command, DbTransaction? transaction, CancellationToken cancellationToken)
    {
        command.Transaction = transaction;
        return _statements.RunAsync(command, command.ExecuteNonQuery, command.ExecuteNonQueryAsync, cancellationToken);
    }
}
