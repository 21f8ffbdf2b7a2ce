using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Catga.TestKit.Network;
using Catga.TestKit.Processes;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Catga.TestKit.Brokers;

/// <summary>
/// A RabbitMQ server that listens only on this machine. To use another one than Debian's, set the environment variable
/// <c>CATGA_RABBITMQ_SERVER</c> to the path of its program <c>rabbitmq-server</c>, with Erlang in the same folder.
/// </summary>
/// <param name="folder">The folder for all data. The caller deletes it.</param>
public sealed class RabbitMqServer(string folder) : IAsyncDisposable
{
    /// <summary>A user who may do everything.</summary>
    public const string User = "shop";

    /// <summary>A user who may send and receive, but declare nothing.</summary>
    public const string UserWithoutDeclaring = "guest";

    /// <summary>A user who may not send to exchanges whose names begin with <c>closed</c>.</summary>
    public const string UserWithoutSending = "reader";

    /// <summary>A user who may not send directly to a queue.</summary>
    public const string UserWithoutMoving = "watcher";

    /// <summary>A policy lets the broker delete a message after six deliveries from a queue with this prefix.</summary>
    public const string LimitedPrefix = "limited-";

    // Debian's commands in /usr/sbin change the user, and use the folders of the system.
    private static readonly string Program =
        Environment.GetEnvironmentVariable("CATGA_RABBITMQ_SERVER") ?? "/usr/lib/rabbitmq/bin/rabbitmq-server";

    // After a restart, a queue that returns its messages can be ready before their target. By default, it then waits
    // three minutes before it retries. By default, it also checks for consumer timeouts only once a minute.
    private const string ErlangArguments =
        "-kernel inet_dist_use_interface {127,0,0,1} +S 1:1 +sbwt none "
        + "-rabbit dead_letter_worker_publisher_confirm_timeout 1000 "
        + "-rabbit channel_tick_interval 1000";

    // The server starts on one core, which it may have to share with many other tests.
    private static readonly TimeSpan LongestStart = TimeSpan.FromMinutes(5);

    private readonly IReadOnlyList<int> _ports = FreePorts.Choose(3);
    private Process? _names;
    private Process? _server;

    public static bool IsInstalled => File.Exists(Program) && ExternalCommand.Exists("epmd");

    public Uri AddressOf(string user) => new($"amqp://{user}:{user}@127.0.0.1:{_ports[0]}");

    /// <summary>Starts the server.</summary>
    /// <param name="settings">Lines for its configuration file.</param>
    public void Start(params string[] settings)
    {
        string cookie = Path.Combine(folder, ".erlang.cookie");
        File.WriteAllText(cookie, "CATGATESTS");
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(cookie, UnixFileMode.UserRead);
        File.WriteAllText(Path.Combine(folder, "plugins"), "[].");
        File.WriteAllText(Path.Combine(folder, "environment"), "");
        File.WriteAllText(Path.Combine(folder, "definitions.json"), Definitions());
        File.WriteAllLines(
            Path.Combine(folder, "rabbitmq.conf"),
            [$"load_definitions = {Path.Combine(folder, "definitions.json")}", .. settings]);

        // epmd assigns ports to Erlang nodes. The server would start an instance that outlives it.
        _names = Run("epmd", "-port", $"{_ports[1]}", "-address", "127.0.0.1");
        Continue();
    }

    /// <summary>Starts the server again after it was stopped.</summary>
    public void Continue() => _server = Run(Program);

    /// <summary>Waits until the server accepts connections.</summary>
    public async Task WaitAsync()
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(100));
        long start = Stopwatch.GetTimestamp();
        while (await timer.WaitForNextTickAsync())
        {
            try
            {
                await using IConnection connection =
                    await new ConnectionFactory { Uri = AddressOf(User) }.CreateConnectionAsync();
                return;
            }
            catch (BrokerUnreachableException starting)
            {
                if (_server!.HasExited || Stopwatch.GetElapsedTime(start) > LongestStart)
                {
                    string log = await File.ReadAllTextAsync(LogOf(Program));
                    throw new InvalidOperationException($"RabbitMQ does not start. It says: {log}", starting);
                }
            }
        }
    }

    /// <summary>Gives a user all rights.</summary>
    public Task AllowAllAsync(string user) => ControlAsync("set_permissions", user, ".*", ".*", ".*");

    /// <summary>Runs a command of an operator.</summary>
    public async Task ControlAsync(params string[] arguments)
    {
        using Process command = Run(Path.Combine(Path.GetDirectoryName(Program)!, "rabbitmqctl"), arguments);
        await command.WaitForExitAsync();
        if (command.ExitCode != 0)
            throw new InvalidOperationException($"The command {arguments[0]} has failed.");
    }

    /// <summary>
    /// Stops the server as the system does. If it were killed, version 3.10 could lose queues that are only a few
    /// seconds old.
    /// </summary>
    public async Task StopAsync()
    {
        await ExternalCommand.RunAsync("kill", "-TERM", $"{_server!.Id}");
        await _server.WaitForExitAsync();
        _server.Dispose();
    }

    public async ValueTask DisposeAsync()
    {
        foreach (Process? process in new[] { _server, _names })
        {
            if (process is null)
                continue;
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync();
            process.Dispose();
        }
    }

    private Process Run(string program, params string[] arguments)
    {
        ProcessStartInfo start = new(
            "/bin/sh", ["-c", $"exec \"$0\" \"$@\" >> '{LogOf(program)}' 2>&1", program, .. arguments])
        {
            UseShellExecute = false,
            WorkingDirectory = folder, // If the server crashes, it writes a large file there.
        };
        foreach ((string name, string value) in Settings())
            start.Environment[name] = value;
        return Process.Start(start)!;
    }

    private string LogOf(string program) => Path.Combine(folder, $"{Path.GetFileName(program)}.log");

    private Dictionary<string, string> Settings() => new()
    {
        ["HOME"] = folder,
        ["PATH"] = $"{Path.GetDirectoryName(Program)}:{Environment.GetEnvironmentVariable("PATH")}",
        ["ERL_EPMD_PORT"] = $"{_ports[1]}",
        ["ERL_EPMD_ADDRESS"] = "127.0.0.1",
        ["RABBITMQ_NODENAME"] = "catga@localhost",
        ["RABBITMQ_NODE_IP_ADDRESS"] = "127.0.0.1",
        ["RABBITMQ_NODE_PORT"] = $"{_ports[0]}",
        ["RABBITMQ_DIST_PORT"] = $"{_ports[2]}",
        ["RABBITMQ_MNESIA_BASE"] = Path.Combine(folder, "data"),
        ["RABBITMQ_LOG_BASE"] = Path.Combine(folder, "log"),
        ["RABBITMQ_PID_FILE"] = Path.Combine(folder, "pid"),
        ["RABBITMQ_ENABLED_PLUGINS_FILE"] = Path.Combine(folder, "plugins"),
        ["RABBITMQ_CONF_ENV_FILE"] = Path.Combine(folder, "environment"),
        ["RABBITMQ_CONFIG_FILE"] = Path.Combine(folder, "rabbitmq.conf"),
        ["RABBITMQ_GENERATED_CONFIG_DIR"] = Path.Combine(folder, "config"),
        ["RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS"] = ErlangArguments,
    };

    private static string Definitions() => JsonSerializer.Serialize(new
    {
        vhosts = new[] { new { name = "/" } },
        users = new[]
        {
            new { name = User, password_hash = Hash(User), tags = "administrator" },
            new { name = UserWithoutDeclaring, password_hash = Hash(UserWithoutDeclaring), tags = "" },
            new { name = UserWithoutSending, password_hash = Hash(UserWithoutSending), tags = "" },
            new { name = UserWithoutMoving, password_hash = Hash(UserWithoutMoving), tags = "" },
        },
        permissions = new[]
        {
            new { user = User, vhost = "/", configure = ".*", write = ".*", read = ".*" },
            new { user = UserWithoutDeclaring, vhost = "/", configure = "^$", write = ".*", read = ".*" },
            new { user = UserWithoutSending, vhost = "/", configure = ".*", write = "^(?!closed)", read = ".*" },
            new { user = UserWithoutMoving, vhost = "/", configure = ".*", write = "^(?!amq)", read = ".*" },
        },
        policies = new[]
        {
            new
            {
                vhost = "/",
                name = "limit",
                pattern = $"^{LimitedPrefix}",
                definition = new Dictionary<string, int> { ["delivery-limit"] = 5 },
            },
        },
    });

    // The format of RabbitMQ: four random bytes, and the digest of them and the password.
    private static string Hash(string password)
    {
        byte[] salt = [1, 2, 3, 4];
        return Convert.ToBase64String([.. salt, .. SHA256.HashData([.. salt, .. Encoding.UTF8.GetBytes(password)])]);
    }
}
