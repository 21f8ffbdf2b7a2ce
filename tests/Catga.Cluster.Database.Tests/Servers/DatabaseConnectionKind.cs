namespace Catga.Cluster.Database.Tests.Servers;

/// <summary>The database servers that have sessions, and the ways to connect to them.</summary>
public enum DatabaseConnectionKind
{
    Postgres,
    MariaDb,

    /// <summary>PostgreSQL behind PgBouncer in session pooling mode.</summary>
    SessionPool,

    /// <summary>PostgreSQL behind PgBouncer in transaction pooling mode.</summary>
    TransactionPool,
}
