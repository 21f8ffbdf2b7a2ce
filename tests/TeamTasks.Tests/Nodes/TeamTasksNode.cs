using System.Diagnostics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;

namespace TeamTasks.Tests.Nodes;

/// <summary>A node of the application. Its settings stay the same when its process is killed and started again.</summary>
internal sealed partial class TeamTasksNode(
    int port, string log, IReadOnlyDictionary<string, string> settings, params string[] arguments) : IAsyncDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private Process? _process;

    /// <summary>A node that the script has started. The tests cannot start it again.</summary>
    public TeamTasksNode(int port, string log, int processId)
        : this(port, log, new Dictionary<string, string>()) => _process = Process.GetProcessById(processId);

    public Uri Address { get; } = new($"http://localhost:{port}");

    public string Log => log;

    public bool IsRunning => _process is { HasExited: false };

    /// <summary>The application, which is built into the folder of the tests.</summary>
    private static string Program => Path.Combine(AppContext.BaseDirectory, "TeamTasks");

    [GeneratedRegex(@"^fail: .*\n(?: .*\n)*", RegexOptions.Multiline, 10_000)]
    private static partial Regex Error { get; }

    /// <summary>Starts the process. It is not ready yet.</summary>
    public void Launch()
    {
        _process?.Dispose();
        _process = Process.Start(Describe(arguments));
    }

    /// <summary>Runs the command that creates the tables.</summary>
    public async Task MigrateAsync()
    {
        using Process migration = Process.Start(Describe("migrate"))!;
        await migration.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.True(migration.ExitCode == 0, await ReadLogAsync());
    }

    /// <summary>Waits until the node can serve requests.</summary>
    public Task UntilReadyAsync() => Poll.UntilAsync(
        $"{Address} is ready",
        async () => IsRunning
            ? await FindLeaderAsync() is not null
            : throw new InvalidOperationException($"{Address} has ended: {await ReadLogAsync()}"));

    /// <summary>Returns the address of the leader that this node knows; null when it is not healthy.</summary>
    public async Task<Uri?> FindLeaderAsync()
    {
        try
        {
            JsonElement health = await _http.GetFromJsonAsync<JsonElement>(
                new Uri(Address, "/health"), TestContext.Current.CancellationToken);
            JsonElement facts = health.GetProperty("results").GetProperty("cluster").GetProperty("data");
            return facts.GetProperty("IsLeader").GetBoolean()
                ? Address
                : new Uri(facts.GetProperty("LeaderEndpoint").GetString()!);
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    /// <summary>Returns the entries of the log that report errors.</summary>
    public async Task<string> ReadErrorsAsync() =>
        string.Concat(Error.Matches(await ReadLogAsync()).Select(entry => entry.Value));

    /// <summary>Ends the process immediately, as a power failure does.</summary>
    public async Task KillAsync()
    {
        if (!IsRunning)
            return;
        ProcessSignal.SendKill(_process!.Id);
        await _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process?.Dispose();
        _http.Dispose();
    }

    private Task<string> ReadLogAsync() => File.ReadAllTextAsync(log);

    // The shell replaces itself with the program, so the process id is that of the node.
    private ProcessStartInfo Describe(params string[] command)
    {
        ProcessStartInfo start = new("/bin/sh", ["-c", "exec \"$@\" >> \"$0\" 2>&1", log, Program, .. command])
        {
            UseShellExecute = false,
            WorkingDirectory = Path.GetDirectoryName(log),
        };
        foreach ((string name, string value) in settings)
            start.Environment[name] = value;
        return start;
    }
}
