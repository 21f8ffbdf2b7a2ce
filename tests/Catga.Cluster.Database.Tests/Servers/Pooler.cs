using Catga.TestKit.Databases;

namespace Catga.Cluster.Database.Tests.Servers;

/// <summary>
/// Provides a connection to a database for a route. If the route needs PgBouncer, starts one with a socket in its own
/// folder.
/// </summary>
internal sealed class Pooler(string direct, PgBouncer? server) : IAsyncDisposable
{
    public static TheoryData<DatabaseRoute> Routes => [.. Enum.GetValues<DatabaseRoute>()];

    /// <summary>The connection string of the clients.</summary>
    public string Connection => server?.Connection ?? direct;

    public static DatabaseKind KindOf(DatabaseRoute route) =>
        route == DatabaseRoute.MariaDb ? DatabaseKind.MariaDb : DatabaseKind.Postgres;

    /// <summary>Starts what a route needs.</summary>
    /// <param name="route">The route.</param>
    /// <param name="direct">The connection string of the database itself.</param>
    public static async Task<Pooler> StartAsync(DatabaseRoute route, string direct) => new(
        direct,
        route is DatabaseRoute.SessionPool or DatabaseRoute.TransactionPool
            ? await PgBouncer.StartAsync(direct, route == DatabaseRoute.SessionPool ? "session" : "transaction", poolSize: 50)
            : null);

    public ValueTask DisposeAsync() => server?.DisposeAsync() ?? default;
}
