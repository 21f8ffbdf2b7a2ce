using System.Diagnostics;
using System.Net.Sockets;
using Catga.TestKit.Databases;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;

namespace Catga.Cluster.Database.Tests.Servers;

/// <summary>Leads to a database on a route. If that needs PgBouncer, it starts one with a socket in its own folder.</summary>
internal sealed class Pooler : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("catga-pooler-").FullName;
    private Process? _server;

    public static TheoryData<Route> Routes => [.. Enum.GetValues<Route>()];

    /// <summary>The connection string of the clients.</summary>
    public string Connection { get; private set; } = "";

    public static DatabaseKind KindOf(Route route) =>
        route == Route.MariaDb ? DatabaseKind.MariaDb : DatabaseKind.Postgres;

    /// <summary>Starts what a route needs.</summary>
    /// <param name="route">The route.</param>
    /// <param name="direct">The connection string of the database itself.</param>
    public static async Task<Pooler> StartAsync(Route route, string direct)
    {
        bool isPooled = route is Route.SessionPool or Route.TransactionPool;
        Assert.SkipWhen(
            isPooled && !Command.Exists("pgbouncer"), "PgBouncer is not installed. eng/install-test-servers installs it.");
        Pooler pooler = new() { Connection = direct };
        if (isPooled)
            await pooler.ListenAsync(route == Route.SessionPool ? "session" : "transaction");
        return pooler;
    }

    public async ValueTask DisposeAsync()
    {
        _server?.Kill();
        await (_server?.WaitForExitAsync() ?? Task.CompletedTask);
        _server?.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task<bool> AcceptsAsync()
    {
        using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(Path.Combine(_folder, ".s.PGSQL.5432")));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private async Task ListenAsync(string mode)
    {
        string host = Connection.Split(';')[0]["Host=".Length..];
        string settings = Path.Combine(_folder, "pgbouncer.ini");
        await File.WriteAllTextAsync(settings, $"""
            [databases]
            * = host={host} user=postgres
            [pgbouncer]
            unix_socket_dir = {_folder}
            listen_port = 5432
            auth_type = any
            pool_mode = {mode}
            default_pool_size = 50
            server_round_robin = 1
            server_login_retry = 1
            """);

        // It refuses to run as root.
        bool isRoot = Environment.UserName == "root";
        if (isRoot)
            await Command.RunAsync("chown", "postgres", _folder);
        string program = File.Exists("/usr/sbin/pgbouncer") ? "/usr/sbin/pgbouncer" : "pgbouncer";
        _server = Process.Start(program, ["--quiet", .. isRoot ? ["--user", "postgres"] : (string[])[], settings]);
        await Poll.UntilAsync("PgBouncer listens", AcceptsAsync);
        Connection = $"{Connection.Replace(host, _folder, StringComparison.Ordinal)};No Reset On Close={mode != "session"}";
    }
}
