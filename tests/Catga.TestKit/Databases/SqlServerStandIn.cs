using System.Collections.Concurrent;
using System.Data;
using Microsoft.Data.Sqlite;

namespace Catga.TestKit.Databases;

/// <summary>Parses each statement as SQL Server would, and lets SQLite answer it, so that the next one follows.</summary>
/// <remarks>It imitates NOCOUNT. It shows nothing about the locks, plans, types and errors of SQL Server.</remarks>
/// <param name="connection">Names a file first. SQLite would refuse the settings that the provider adds.</param>
public sealed class SqlServerStandIn(string connection) : SqliteConnection(connection.Split(';')[0])
{
    private static readonly ConcurrentDictionary<string, ConcurrentQueue<string>> Received = [];

    private bool _hidesCounts;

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

    /// <summary>Fails the run for a wrong statement of background work, which only logs its errors.</summary>
    public sealed class FinalCheck : IDisposable
    {
        public void Dispose() =>
            Assert.All(Received.Values.SelectMany(sent => sent).Distinct(), text => SqlServerText.Translate(text));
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
                return base.ExecuteReader(behavior);

            StatementsOf(session.ConnectionString).Enqueue(CommandText);
            (CommandText, bool? noCount) = SqlServerText.Translate(CommandText);
            _hidesCount = noCount ?? session._hidesCounts;

            // A setting in a statement with parameters ends with that statement.
            if (Parameters.Count == 0)
                session._hidesCounts = _hidesCount;
            return base.ExecuteReader(behavior);
        }
    }
}
