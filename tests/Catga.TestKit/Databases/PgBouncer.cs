using System.Diagnostics;
using System.Net.Sockets;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;

namespace Catga.TestKit.Databases;

/// <summary>A PgBouncer that listens only to a socket in its own folder.</summary>
public sealed class PgBouncer : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("catga-pooler-").FullName;
    private Process? _server;

    /// <summary>The connection string of the clients.</summary>
    public string Connection { get; private set; } = "";

    /// <summary>Starts PgBouncer, or skips the test if it is not installed.</summary>
    /// <param name="direct">The connection string of the database itself.</param>
    /// <param name="mode">For how long a client has a session: <c>session</c> or <c>transaction</c>.</param>
    /// <param name="poolSize">How many sessions there are. PgBouncer's own default is 20.</param>
    public static async Task<PgBouncer> StartAsync(string direct, string mode, int poolSize)
    {
        Assert.SkipUnless(ExternalCommand.Exists("pgbouncer"), "PgBouncer is not installed. eng/install servers installs it.");
        PgBouncer pooler = new();
        await pooler.ListenAsync(direct, mode, poolSize);
        return pooler;
    }

    public async ValueTask DisposeAsync()
    {
        _server?.Kill();
        await (_server?.WaitForExitAsync() ?? Task.CompletedTask);
        _server?.Dispose();
        TemporaryFolder.Delete(_folder);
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

    private async Task ListenAsync(string direct, string mode, int poolSize)
    {
        string host = direct.Split(';')[0]["Host=".Length..];
        string settings = Path.Combine(_folder, "pgbouncer.ini");
        await File.WriteAllTextAsync(settings, $"""
            [databases]
            * = host={host} user=postgres
            [pgbouncer]
            unix_socket_dir = {_folder}
            listen_port = 5432
            auth_type = any
            pool_mode = {mode}
            default_pool_size = {poolSize}
            server_round_robin = 1
            server_login_retry = 1
            """);

        // It refuses to run as root.
        bool isRoot = Environment.UserName == "root";
        if (isRoot)
            await ExternalCommand.RunAsync("chown", "postgres", _folder);
        string program = File.Exists("/usr/sbin/pgbouncer") ? "/usr/sbin/pgbouncer" : "pgbouncer";
        _server = Process.Start(program, ["--quiet", .. isRoot ? ["--user", "postgres"] : (string[])[], settings]);
        await Poll.UntilAsync("PgBouncer listens", AcceptsAsync);
        Connection = $"{direct.Replace(host, _folder, StringComparison.Ordinal)};No Reset On Close={mode != "session"}";
    }
}
