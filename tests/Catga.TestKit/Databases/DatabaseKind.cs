namespace Catga.TestKit.Databases;

/// <summary>The databases that the tests use.</summary>
public enum DatabaseKind
{
    /// <summary>A file in a temporary folder.</summary>
    Sqlite,

    /// <summary>A database of its own on a real server.</summary>
    Postgres,

    /// <summary>A database of its own on a real server. By default, it ignores the case of letters.</summary>
    MariaDb,

    /// <summary>The server that <c>CATGA_SQLSERVER</c> names, or else a stand-in that parses each statement.</summary>
    SqlServer,
}
