using System.Collections.Concurrent;
using System.Data;
using Microsoft.Data.Sqlite;

namespace Catga.TestKit.Databases;

/// <summary>
/// Parses each statement as SQL Server would, and runs it on SQLite, so that the caller can continue.
/// </summary>
/// <remarks>It imitates NOCOUNT. It shows nothing about the locks, plans, types and errors of SQL Server.</remarks>
/// <param name="connection">Names a file first. SQLite would refuse the settings that the provider adds.</param>
public sealed class SqlServerStandIn(string connection) : SqliteConnection(connection.Split(';')[0])
{
    /// <summary>What <see cref="ClearPool(SqlServerStandIn)"/> adds to the statements of a database.</summary>
    public const string ClearedPool = "-- The pool was cleared.";

    private static readonly ConcurrentDictionary<string, ConcurrentQueue<string>> Received = [];

    private bool _hidesCounts;
    private bool _needsWriteLock;

    /// <summary>The error with which each statement fails; null if they run.</summary>
    public Exception? Error { get; set; }

    /// <summary>Has the signature of the method of the real driver.</summary>
    public static void ClearPool(SqlServerStandIn session) => StatementsOf(session.ConnectionString).Enqueue(ClearedPool);

    /// <summary>The statements that all connections have sent to a database.</summary>
    public static ConcurrentQueue<string> StatementsOf(string connection) => Received.GetOrAdd(connection, _ => []);

    public void CreateFile()
    {
        using SqliteConnection file = new(ConnectionString);
        file.Open();
        using SqliteCommand create = file.CreateCommand();
        create.CommandText = "PRAGMA journal_mode = WAL; "
            + "CREATE TABLE sys_databases AS SELECT 'shop' AS name, 1 AS is_read_committed_snapshot_on";
        create.ExecuteNonQuery();
    }

    public override void Open()
    {
        _hidesCounts = false;
        base.Open();
        CreateCollation("Latin1_General_BIN2", string.CompareOrdinal);
    }

    public override SqliteCommand CreateCommand() => new Statement(this) { Connection = this, Transaction = Transaction };

    // As on SQL Server, a transaction blocks nobody while its handler has not used the database.
    private void TakeWriteLock()
    {
        if (!_needsWriteLock || Transaction is null)
            return;

        using SqliteCommand write = new("PRAGMA user_version = 0", this, Transaction);
        write.ExecuteNonQuery();
        _needsWriteLock = false;
    }

    /// <summary>
    /// Fails the test run if background work sent an invalid statement, because such work only logs errors.
    /// </summary>
    public sealed class FinalCheck : IDisposable
    {
        public void Dispose() =>
            Assert.All(Received.Values.SelectMany(sent => sent).Distinct(), text => TSqlToSqliteTranslator.Translate(text));
    }

    private sealed class Statement(SqlServerStandIn session) : SqliteCommand
    {
        private bool _hidesCount;

        public override int ExecuteNonQuery()
        {
            int count = base.ExecuteNonQuery();
            return _hidesCount ? -1 : count;
        }

        public override SqliteDataReader ExecuteReader(CommandBehavior behavior)
        {
            // These come from the driver of SQLite.
            if (CommandText is "BEGIN IMMEDIATE;" or "COMMIT;" or "ROLLBACK;")
            {
                session._needsWriteLock = CommandText is "BEGIN IMMEDIATE;";
                CommandText = session._needsWriteLock ? "BEGIN DEFERRED;" : CommandText;
                return base.ExecuteReader(behavior);
            }

            if (session.Error is { } error)
                throw error;

            StatementsOf(session.ConnectionString).Enqueue(CommandText);
            (CommandText, bool? noCount) = TSqlToSqliteTranslator.Translate(CommandText);
            if (!CommandText.StartsWith("SAVEPOINT", StringComparison.Ordinal))
                session.TakeWriteLock();
            _hidesCount = noCount ?? session._hidesCounts;

            // A setting in a statement with parameters ends with that statement.
            if (Parameters.Count == 0)
                session._hidesCounts = _hidesCount;
            return base.ExecuteReader(behavior);
        }
    }
}
