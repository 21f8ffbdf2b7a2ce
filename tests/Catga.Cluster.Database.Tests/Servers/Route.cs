namespace Catga.Cluster.Database.Tests.Servers;

/// <summary>The databases with sessions, and the ways to them.</summary>
public enum Route
{
    Postgres,
    MariaDb,

    /// <summary>PostgreSQL behind PgBouncer, which gives each client a session until it leaves.</summary>
    SessionPool,

    /// <summary>PostgreSQL behind PgBouncer, which gives each transaction any session.</summary>
    TransactionPool,
}
