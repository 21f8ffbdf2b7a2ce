using System.Diagnostics;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;
using Microsoft.EntityFrameworkCore;
using MySqlConnector;

namespace Catga.TestKit.Databases;

/// <summary>A MariaDB server that listens only to a socket in its own folder.</summary>
/// <remarks>If the variable <c>CATGA_MYSQL</c> names a folder with <c>mysqld</c>, MySQL runs in its place.</remarks>
/// <param name="folder">The folder for all data. The caller deletes it.</param>
public sealed class MariaDbServer(string folder) : IAsyncDisposable
{
    private readonly string _data = Path.Combine(folder, "mariadb");
    private readonly string _socket = Path.Combine(folder, "mariadb.sock");
    private Process? _server;

    /// <summary>The server's part of the connection strings.</summary>
    public string Connection => $"Server={_socket};Protocol=unix;User ID=root;Maximum Pool Size=200";

    public static bool IsInstalled =>
        MySql is not null || (ExternalCommand.Exists("mariadbd") && ExternalCommand.Exists("mariadb-install-db"));

    /// <summary>The version for which the provider writes its statements.</summary>
    public static ServerVersion Version { get; } =
        MySql is null ? new MariaDbServerVersion("10.11") : new MySqlServerVersion("9.0");

    private static string? MySql => Environment.GetEnvironmentVariable("CATGA_MYSQL") is { Length: > 0 } programs
        ? Path.Combine(programs, "mysqld")
        : null;

    // The server runs as root only if this option says so.
    private static string User => $"--user={Environment.UserName}";

    // A server that starts deletes all temporary tables in this folder, also those of other servers.
    private string TemporaryTables => $"--tmpdir={folder}";

    public async Task StartAsync()
    {
        Assert.SkipUnless(IsInstalled, "MariaDB is not installed. eng/install servers installs it on Debian.");
        string[] own = MySql is null
            ? ["--auth-root-authentication-method=normal", "--skip-test-db", "--skip-name-resolve"]
            : ["--initialize-insecure"];
        await ExternalCommand.RunAsync(
            MySql ?? "mariadb-install-db", ["--no-defaults", User, $"--datadir={_data}", TemporaryTables, .. own]);
        await ContinueAsync();
    }

    /// <summary>Shuts the server down gracefully, so that it keeps all commits.</summary>
    public async Task StopAsync()
    {
        await ExternalCommand.RunAsync("kill", "-TERM", $"{_server!.Id}");
        await _server.WaitForExitAsync();
    }

    /// <summary>Starts the server with the data that it has.</summary>
    public async Task ContinueAsync()
    {
        _server?.Dispose();
        string program = MySql ?? (File.Exists("/usr/sbin/mariadbd") ? "/usr/sbin/mariadbd" : "mariadbd");
        _server = Process.Start(new ProcessStartInfo(program)
        {
            UseShellExecute = false,
            ArgumentList =
            {
                "--no-defaults", User, $"--datadir={_data}", $"--socket={_socket}", "--skip-networking",
                "--max-connections=400", "--open-files-limit=1024", "--table-open-cache=200",
                "--innodb-flush-log-at-trx-commit=0", "--innodb-buffer-pool-size=64M", TemporaryTables,
                $"--log-error={Path.Combine(folder, "mariadb.log")}",
                "--loose-mysqlx=OFF", "--skip-log-bin", "--performance-schema=OFF",
            },
        })!;
        await Poll.UntilAsync("MariaDB answers", AnswersAsync);
    }

    public async ValueTask DisposeAsync()
    {
        if (_server is null)
            return;
        _server.Kill();
        await _server.WaitForExitAsync();
        _server.Dispose();
    }

    private async Task<bool> AnswersAsync()
    {
        Assert.False(_server!.HasExited, "MariaDB has ended by itself.");
        try
        {
            await using MySqlConnection connection = new(Connection);
            await connection.OpenAsync();
            return true;
        }
        catch (MySqlException)
        {
            return false;
        }
    }
}
