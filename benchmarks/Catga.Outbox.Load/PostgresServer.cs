using System.Diagnostics;
using Catga.Raft.Load.Clusters;
using Npgsql;

namespace Catga.Outbox.Load;

/// <summary>A PostgreSQL server of its own, which listens on a free port of this machine.</summary>
internal sealed class PostgresServer : IAsyncDisposable
{
    private readonly string _programs;
    private readonly string _data;
    private readonly int _port;

    private PostgresServer(string programs, string data, int port)
    {
        _programs = programs;
        _data = data;
        _port = port;
    }

    public static async Task<PostgresServer> StartAsync(string folder, bool flushes = false)
    {
        // The server refuses to run as root.
        if (Environment.UserName == "root")
            await RunAsync("chown", "postgres", folder);
        PostgresServer server = new(FindPrograms(), Path.Combine(folder, "data"), FreePorts.Find(1)[0]);
        await server.RunAsUserAsync(
            "initdb", "-D", server._data, "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync");
        string flush = flushes ? "on" : "off";
        string options = $"-p {server._port} -c listen_addresses=127.0.0.1 -c unix_socket_directories={folder} "
            + $"-c fsync={flush} -c full_page_writes={flush} "
            + "-c shared_buffers=512MB -c max_wal_size=4GB -c max_connections=900";
        await server.RunAsUserAsync(
            "pg_ctl", "-D", server._data, "-w", "-t", "60", "-l", Path.Combine(folder, "log"), "-o", options, "start");
        return server;
    }

    /// <summary>Creates an empty database.</summary>
    /// <returns>The connection string.</returns>
    public async Task<string> CreateDatabaseAsync()
    {
        string name = $"load_{Guid.NewGuid():N}";
        string server = $"Host=127.0.0.1;Port={_port};Username=postgres";
        await using NpgsqlConnection connection = new($"{server};Database=postgres;Pooling=false");
        await connection.OpenAsync();
        await using NpgsqlCommand create = new($"CREATE DATABASE {name}", connection);
        await create.ExecuteNonQueryAsync();
        return $"{server};Database={name};Maximum Pool Size=100";
    }

    public async ValueTask DisposeAsync() => await RunAsUserAsync("pg_ctl", "-D", _data, "-m", "immediate", "stop");

    private Task RunAsUserAsync(string program, params string[] arguments)
    {
        string path = Path.Combine(_programs, program);
        return Environment.UserName == "root"
            ? RunAsync("runuser", ["-u", "postgres", "--", path, .. arguments])
            : RunAsync(path, arguments);
    }

    private static async Task RunAsync(string program, params string[] arguments)
    {
        // The server inherits the output of pg_ctl and keeps it open, so nothing may wait for its end.
        ProcessStartInfo start = new("/bin/sh", ["-c", "exec \"$0\" \"$@\" > /dev/null 2>&1", program, .. arguments]);
        using Process process = Process.Start(start)!;
        await process.WaitForExitAsync();
        if (process.ExitCode != 0)
            throw new InvalidOperationException($"{program} {string.Join(' ', arguments)} has failed.");
    }

    // Debian does not add the programs of the server to the path.
    private static string FindPrograms()
    {
        const string Debian = "/usr/lib/postgresql";
        string[] installed = Directory.Exists(Debian)
            ? [.. Directory.EnumerateDirectories(Debian).Select(version => Path.Combine(version, "bin"))]
            : [];
        return installed
            .Concat((Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator))
            .FirstOrDefault(folder => File.Exists(Path.Combine(folder, "initdb")))
            ?? throw new InvalidOperationException("Install PostgreSQL, for example with eng/install servers.");
    }
}
