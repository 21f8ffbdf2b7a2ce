using System.Diagnostics;
using System.Net;
using Catga.TestKit.Network;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;

namespace OrderSystem.Tests.Deployment;

/// <summary>Podman with the Docker client and a copy of the Compose file, in namespaces without a route to the outside.</summary>
internal sealed class PodmanTestEnvironment : IAsyncDisposable
{
    // The project is already built, and neither a package feed nor Microsoft's registry can be reached.
    private const string Prelude = """
        set -euo pipefail
        cd "$LAB/deploy"
        dotnet() { (cd "$REPOSITORY/deploy" && command dotnet "$@" --no-build -nodeReuse:false -p:PublishDir="$LAB/published/" \
            -p:ContainerBaseImage=localhost:5999/aspnet:11.0 -p:LocalRegistry=Podman); }
        """;

    private static readonly string Tools = Path.Combine(ReadmeCodeBlocks.Repository, "artifacts", "containers");
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(10);

    private readonly string _folder = Directory.CreateTempSubdirectory("catga-containers-").FullName;
    private readonly NetworkNamespaceTestbed _network;
    private readonly Process _engine;

    private PodmanTestEnvironment(NetworkNamespaceTestbed network)
    {
        _network = network;
        File.Copy(DeploymentFiles.Compose, Path.Combine(Directory.CreateDirectory($"{_folder}/deploy").FullName, "docker-compose.yml"));
        string script = Path.Combine(ReadmeCodeBlocks.Repository, "tests/OrderSystem.Tests/Deployment/container-lab.sh");
        _engine = ChildProcess.Start(Enter("unshare", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "bash", script), Log);
    }

    private string Log => Path.Combine(_folder, "engine.log");

    public static async Task<PodmanTestEnvironment> CreateAsync()
    {
        Assert.SkipUnless(File.Exists(Path.Combine(Tools, "base.tar")), "eng/install containers installs Podman.");
        if (await NetworkNamespaceTestbed.WhyNotAsync() is { } reason)
            Assert.Skip(reason);
        return new PodmanTestEnvironment(await NetworkNamespaceTestbed.CreateAsync(0));
    }

    /// <summary>Creates a client for the published ports.</summary>
    public HttpClient CreateClient() => new(new SocketsHttpHandler
    {
        UseProxy = false,
        ConnectTimeout = TimeSpan.FromSeconds(2),
        ConnectCallback = (context, token) => _network.ConnectAsync(new IPEndPoint(IPAddress.Loopback, context.DnsEndPoint.Port), token),
    });

    /// <summary>Runs a block of the README, and returns its output.</summary>
    public Task<string> FollowAsync(string block) => RunAsync(ReadmeCodeBlocks.BlockAfter($"compose:{block}", "deploy/README.md"));

    /// <summary>Runs shell commands in the folder of the Compose file, and returns their output.</summary>
    public async Task<string> RunAsync(string commands)
    {
        await Poll.UntilAsync("Podman listens", () => _engine.HasExited || File.Exists($"{_folder}/podman.sock"), Limit);
        Assert.False(_engine.HasExited, ChildProcess.ReadLog(Log));
        using CancellationTokenSource limit = new(Limit);
        string namespaces = $"/proc/{_engine.Id}/ns";
        return await ExternalCommand.ReadOutputAsync(
            Enter($"--mount={namespaces}/mnt", $"--pid={namespaces}/pid_for_children", "bash", "-c", $"exec < /dev/null\n{Prelude}\n{commands}"),
            limit.Token);
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            // The control groups of the containers would outlive the namespaces.
            if (!_engine.HasExited)
                await RunAsync("podman rm --all --force --time 0");
        }
        finally
        {
            _engine.Kill();
            await _engine.WaitForExitAsync(CancellationToken.None);
            _engine.Dispose();
            await _network.DisposeAsync();
            TemporaryFolder.Delete(_folder);
            await ExternalCommand.TryAsync("bash", "-c", "rmdir /sys/fs/cgroup/{,*/}libpod_parent{/conmon,}");
        }
    }

    private ProcessStartInfo Enter(params string[] command) => new("nsenter", [$"--net={_network.BridgeNamespace}", .. command])
    {
        WorkingDirectory = _folder,
        Environment =
        {
            ["LAB"] = _folder,
            ["TMPDIR"] = _folder,
            ["TOOLS"] = Tools,
            ["REPOSITORY"] = ReadmeCodeBlocks.Repository,
            ["PATH"] = $"{Tools}/compose/bin:{Environment.GetEnvironmentVariable("PATH")}:/usr/sbin",
            ["DOCKER_HOST"] = $"unix://{_folder}/podman.sock",
            ["DOCKER_CONFIG"] = $"{_folder}/docker",
            ["DOTNET_CONTAINER_INSECURE_REGISTRIES"] = "localhost:5999",
            ["no_proxy"] = "localhost,127.0.0.1",
        },
    };
}
