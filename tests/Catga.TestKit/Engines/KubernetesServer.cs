using System.Diagnostics;
using System.Security.Cryptography;
using Catga.TestKit.Network;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;
using k8s;

namespace Catga.TestKit.Engines;

/// <summary>A real API server with RBAC, on an etcd of its own, with the objects of deploy/kubernetes. No pods run.</summary>
public sealed class KubernetesServer : IAsyncDisposable
{
    public const string Namespace = "shops";

    private readonly string _folder = Directory.CreateTempSubdirectory("catga-kubernetes-").FullName;
    private readonly string _adminToken = $"{Guid.NewGuid():N}";
    private readonly int _port = FreePorts.Choose(1)[0];
    private readonly EtcdTestCluster _etcd;
    private readonly TestCertificateAuthority _authority;
    private Process? _server;

    private KubernetesServer(EtcdTestCluster etcd) => (_etcd, _authority) = (etcd, new TestCertificateAuthority(_folder));

    /// <summary>The variables with which a pod finds the server.</summary>
    public Dictionary<string, string> Variables =>
        new() { ["KUBERNETES_SERVICE_HOST"] = "127.0.0.1", ["KUBERNETES_SERVICE_PORT"] = $"{_port}" };

    /// <summary>Runs a command for which the files of the service account are where a pod has them.</summary>
    public string[] AsInPod =>
    [
        "unshare", "--mount", .. Environment.UserName == "root" ? [] : (string[])["--map-root-user"], "sh", "-c",
        "mount -t tmpfs none /var/run && mkdir -p /var/run/secrets/kubernetes.io "
            + "&& ln -s \"$0\" /var/run/secrets/kubernetes.io/serviceaccount && exec \"$@\"",
        Account,
    ];

    /// <summary>What a process outside of a pod needs to use the service account.</summary>
    public KubernetesClientConfiguration Configuration
    {
        get
        {
            KubernetesClientConfiguration configuration = new()
            {
                Host = $"https://127.0.0.1:{_port}",
                Namespace = Namespace,
                AccessToken = File.ReadAllText(Path.Combine(Account, "token")),
                SslCaCerts = [],
            };
            configuration.SslCaCerts.ImportFromPemFile(_authority.File);
            return configuration;
        }
    }

    private string Account => Path.Combine(_folder, "account");

    public static async Task<KubernetesServer> StartAsync()
    {
        Assert.SkipUnless(
            ExternalCommand.Exists("kube-apiserver") && ExternalCommand.Exists("kubectl"), "eng/install kubernetes installs the API server.");
        KubernetesServer server = new(await EtcdTestCluster.StartAsync());
        try
        {
            await server.PrepareAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs kubectl as an administrator. It reads no kubeconfig file.</summary>
    public Task<string> KubectlAsync(params string[] arguments) => ExternalCommand.RunAsync("kubectl", [.. AsAdmin(), .. arguments]);

    /// <summary>Gives the service account a new token, which is valid while a secret with the given name exists.</summary>
    public async Task ReplaceTokenAsync(string secret)
    {
        await KubectlAsync("create", "secret", "generic", secret);
        string token = await KubectlAsync(
            "create", "token", "shop", "--duration=2h", "--bound-object-kind=Secret", $"--bound-object-name={secret}");
        await File.WriteAllTextAsync(Path.Combine(Account, "next"), token.Trim());
        File.Move(Path.Combine(Account, "next"), Path.Combine(Account, "token"), overwrite: true);
    }

    /// <summary>Gives the role of the service account exactly these verbs.</summary>
    public Task AllowAsync(params string[] verbs) => KubectlAsync(
        "patch", "role", "shop-election", "--type=json",
        $$"""--patch=[{"op":"replace","path":"/rules/0/verbs","value":["{{string.Join("\",\"", verbs)}}"]}]""");

    public async Task KillAsync()
    {
        using Process? server = Interlocked.Exchange(ref _server, null);
        server?.Kill();
        await (server?.WaitForExitAsync(CancellationToken.None) ?? Task.CompletedTask);
    }

    /// <summary>Starts the process, and waits until it is ready.</summary>
    public async Task ContinueAsync()
    {
        (string certificate, string key) = _authority.Issue("kubernetes");
        string signing = Path.Combine(_folder, "signing.key");
        string log = Path.Combine(_folder, "server.log");
        ProcessStartInfo start = new("kube-apiserver",
        [
            $"--etcd-servers={_etcd.Addresses[0]}", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
            "--endpoint-reconciler-type=none", $"--secure-port={_port}", $"--cert-dir={_folder}",
            $"--tls-cert-file={certificate}", $"--tls-private-key-file={key}", "--authorization-mode=RBAC",
            $"--service-account-key-file={signing}", $"--service-account-signing-key-file={signing}",
            "--service-account-issuer=https://localhost", $"--token-auth-file={Path.Combine(_folder, "tokens.csv")}",
            "--service-cluster-ip-range=10.96.0.0/24",
        ]);
        Process server = _server = ChildProcess.Start(start, log);
        await Poll.UntilAsync("the API server is ready", async () =>
        {
            Assert.False(server.HasExited, server.HasExited ? await File.ReadAllTextAsync(log) : "");
            await Poll.LastAsync(TimeSpan.FromMilliseconds(300));
            return (await ExternalCommand.TryAsync("kubectl", [.. AsAdmin(), "get", "--raw=/readyz"])).ExitCode == 0;
        });
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        await _etcd.DisposeAsync();
        _authority.Dispose();
        TemporaryFolder.Delete(_folder);
    }

    private async Task PrepareAsync()
    {
        using var signing = RSA.Create(2048);
        await File.WriteAllTextAsync(Path.Combine(_folder, "signing.key"), signing.ExportRSAPrivateKeyPem());
        await File.WriteAllTextAsync(Path.Combine(_folder, "tokens.csv"), $"{_adminToken},admin,1,\"system:masters\"\n");
        await ContinueAsync();

        await KubectlAsync("create", "namespace", Namespace);
        await KubectlAsync("apply", "--validate=strict", "--warnings-as-errors", "--filename", FindDeployment());
        Directory.CreateDirectory(Account);
        File.Copy(_authority.File, Path.Combine(Account, "ca.crt"));
        await File.WriteAllTextAsync(Path.Combine(Account, "namespace"), Namespace);
        await ReplaceTokenAsync("first");
    }

    private string[] AsAdmin() =>
    [
        "--kubeconfig=/dev/null", $"--cache-dir={Path.Combine(_folder, "cache")}", $"--server=https://127.0.0.1:{_port}",
        $"--certificate-authority={_authority.File}", $"--token={_adminToken}", $"--namespace={Namespace}",
    ];

    private static string FindDeployment()
    {
        string folder = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(folder, "Catga.sln")))
            folder = Path.GetDirectoryName(folder)!;
        return Path.Combine(folder, "deploy", "kubernetes");
    }
}
