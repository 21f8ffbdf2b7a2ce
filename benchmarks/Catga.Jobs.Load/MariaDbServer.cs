using System.Diagnostics;
using MySqlConnector;

namespace Catga.Jobs.Load;

/// <summary>A private MariaDB server with one database, which listens on a socket in its folder.</summary>
internal sealed class MariaDbServer(string folder) : IAsyncDisposable
{
    private Process? _server;

    /// <summary>Starts the server, and returns the connection string.</summary>
    public async Task<string> StartAsync()
    {
        string socket = Path.Combine(folder, "mariadb.sock");
        string[] common =
            ["--no-defaults", $"--user={Environment.UserName}", $"--datadir={folder}/mariadb", $"--tmpdir={folder}"];
        ProcessStartInfo install = new("mariadb-install-db", [.. common, "--auth-root-authentication-method=normal"])
        {
            UseShellExecute = false,
            RedirectStandardOutput = true,
        };
        using (Process installing = Process.Start(install)!)
            _ = await installing.StandardOutput.ReadToEndAsync();

        _server = Process.Start(
            File.Exists("/usr/sbin/mariadbd") ? "/usr/sbin/mariadbd" : "mariadbd",
            [
                .. common, $"--socket={socket}", "--skip-networking", "--innodb-flush-log-at-trx-commit=0",
                $"--log-error={folder}/mariadb.log",
            ]);
        string server = $"Server={socket};Protocol=unix;User ID=root";
        while (!await AnswersAsync(server))
            await Task.Delay(TimeSpan.FromMilliseconds(100));
        return $"{server};Database=queues";
    }

    public async ValueTask DisposeAsync()
    {
        _server?.Kill();
        await (_server?.WaitForExitAsync() ?? Task.CompletedTask);
        _server?.Dispose();
    }

    private async Task<bool> AnswersAsync(string server)
    {
        try
        {
            await using MySqlConnection connection = new(server);
            await connection.OpenAsync();
            return true;
        }
        catch (MySqlException) when (!_server!.HasExited)
        {
            return false;
        }
    }
}
