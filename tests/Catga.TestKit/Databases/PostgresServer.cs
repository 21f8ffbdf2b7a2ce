using Catga.TestKit.Processes;

namespace Catga.TestKit.Databases;

/// <summary>A PostgreSQL server that listens only to a socket in its own folder.</summary>
/// <remarks>The variable <c>CATGA_POSTGRESQL</c> can name the folder with the programs of another version.</remarks>
/// <param name="folder">The folder for all data. The caller deletes it.</param>
public sealed class PostgresServer(string folder) : IAsyncDisposable
{
    private readonly string _data = Path.Combine(folder, "postgres");
    private string? _programs;

    /// <summary>The server's part of the connection strings.</summary>
    public string Connection => $"Host={folder};Username=postgres";

    public static bool IsInstalled => !ExternalCommand.IsSdkOnly && FindPrograms() is not null;

    public async Task StartAsync()
    {
        Assert.SkipUnless(IsInstalled, "PostgreSQL is not installed. eng/install servers installs it on Debian.");
        string programs = FindPrograms()!;

        // The server refuses to run as root.
        if (Environment.UserName == "root")
            await ExternalCommand.RunAsync("chown", "postgres", folder);
        await RunAsync(
            Path.Combine(programs, "initdb"),
            "-D", _data, "-U", "postgres", "-A", "trust", "-E", "UTF8", "--locale=C", "--no-sync");
        _programs = programs;
        await ContinueAsync();
    }

    /// <summary>Ends the server immediately, as a power failure does.</summary>
    public Task CrashAsync() => RunAsync(Path.Combine(_programs!, "pg_ctl"), "-D", _data, "-m", "immediate", "stop");

    /// <summary>Starts the server again after a crash.</summary>
    public async Task ContinueAsync()
    {
        string log = Path.Combine(folder, "postgres.log");
        string options = $"-c listen_addresses= -c unix_socket_directories={folder} -c fsync=off -c max_connections=400";
        await RunAsync(
            Path.Combine(_programs!, "pg_ctl"), "-D", _data, "-w", "-t", "120", "-l", log, "-o", options, "start");
    }

    /// <summary>Returns the ids of the processes of the server. The first one starts the others.</summary>
    public int[] FindProcesses()
    {
        string server = File.ReadLines(Path.Combine(_data, "postmaster.pid")).First();
        string children = File.ReadAllText($"/proc/{server}/task/{server}/children");
        return [.. $"{server} {children}".Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse)];
    }

    public async ValueTask DisposeAsync()
    {
        // A test can fail while the server is down.
        if (File.Exists(Path.Combine(_data, "postmaster.pid")))
            await CrashAsync();
    }

    private static Task<string> RunAsync(string program, params string[] arguments) =>
        Environment.UserName == "root"
            ? ExternalCommand.RunAsync("runuser", ["-u", "postgres", "--", program, .. arguments])
            : ExternalCommand.RunAsync(program, arguments);

    // Debian does not add the programs of the server to the path.
    private static string? FindPrograms()
    {
        if (Environment.GetEnvironmentVariable("CATGA_POSTGRESQL") is { Length: > 0 } named)
            return named;

        const string Debian = "/usr/lib/postgresql";
        string[] installed = Directory.Exists(Debian)
            ? [.. Directory.EnumerateDirectories(Debian).Select(version => Path.Combine(version, "bin"))]
            : [];
        return installed
            .Concat((Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator))
            .FirstOrDefault(folder => File.Exists(Path.Combine(folder, "initdb")));
    }
}
