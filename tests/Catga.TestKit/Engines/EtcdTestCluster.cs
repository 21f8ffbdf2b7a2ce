using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Catga.TestKit.Network;
using Catga.TestKit.Processes;
using Catga.TestKit.Waiting;

namespace Catga.TestKit.Engines;

/// <summary>An etcd with one or more members, each a process of its own.</summary>
public sealed class EtcdTestCluster : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("catga-etcd-").FullName;
    private readonly string[] _peers;
    private readonly Process?[] _members;
    private readonly HttpClient _http;

    private EtcdTestCluster(int count, bool usesTls)
    {
        Certificates = usesTls ? new TestCertificateAuthority(_folder) : null;
        Addresses = [.. FreePorts.Choose(count).Select(port => $"{(usesTls ? "https" : "http")}://127.0.0.1:{port}")];
        _peers = [.. FreePorts.Choose(count).Select(port => $"http://127.0.0.1:{port}")];
        _members = new Process?[count];
        _http = new(CreateHandler("admin"));
    }

    public static bool IsInstalled => ExternalCommand.Exists("etcd");

    public IReadOnlyList<string> Addresses { get; }

    /// <summary>Signs the certificates of the members and their clients; null without TLS.</summary>
    public TestCertificateAuthority? Certificates { get; }

    /// <summary>Starts the members. With TLS, they accept only clients with a certificate.</summary>
    public static async Task<EtcdTestCluster> StartAsync(int count = 1, bool usesTls = false)
    {
        Assert.SkipUnless(IsInstalled, "etcd is not installed. eng/install servers installs it on Debian.");
        EtcdTestCluster etcd = new(count, usesTls);
        try
        {
            await Task.WhenAll(Enumerable.Range(0, count).Select(etcd.ContinueAsync));
            return etcd;
        }
        catch
        {
            await etcd.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts a member, and waits until it answers.</summary>
    public async Task ContinueAsync(int member)
    {
        string[] tls = Certificates?.Issue("server") is var (certificate, key)
            ? ["--cert-file", certificate, "--key-file", key, "--trusted-ca-file", Certificates.File, "--client-cert-auth"]
            : [];
        Process process = _members[member] = Process.Start("etcd",
        [
            "--name", $"m{member}", "--data-dir", Path.Combine(_folder, $"m{member}"), "--bcrypt-cost", "4",
            "--logger", "zap", "--log-outputs", Path.Combine(_folder, $"m{member}.log"), "--log-level", "fatal",
            "--listen-client-urls", Addresses[member], "--advertise-client-urls", Addresses[member],
            "--listen-peer-urls", _peers[member], "--initial-advertise-peer-urls", _peers[member],
            "--initial-cluster", string.Join(',', _peers.Select((peer, index) => $"m{index}={peer}")), .. tls,
        ]);
        await Poll.UntilAsync("etcd answers", async () =>
        {
            Assert.False(process.HasExited, "etcd has ended by itself.");
            try
            {
                using HttpResponseMessage answer = await _http.GetAsync(new Uri($"{Addresses[member]}/health"));
                return answer.IsSuccessStatusCode;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        });
    }

    public void Pause(int member) => ProcessSignal.SendStop(_members[member]!.Id);

    public async Task KillAsync(int member)
    {
        using Process? process = Interlocked.Exchange(ref _members[member], null);
        process?.Kill();
        await (process?.WaitForExitAsync(CancellationToken.None) ?? Task.CompletedTask);
    }

    /// <summary>Turns the users on. The user "shop", with the password "secret", may use only the keys "shop/…".</summary>
    public async Task RequireUsersAsync()
    {
        object keys = new { permType = "READWRITE", key = "shop/"u8.ToArray(), range_end = "shop0"u8.ToArray() };
        foreach (string name in (string[])["root", "shop"])
        {
            await PostAsync("auth/user/add", new { name, password = "secret" });
            await PostAsync("auth/role/add", new { name });
            await PostAsync("auth/user/grant", new { user = name, role = name });
        }

        await PostAsync("auth/role/grant", new { name = "shop", perm = keys });
        await PostAsync("auth/enable", new { });
    }

    public Task PutAsync(string key, string value) =>
        PostAsync("kv/put", new { key = Encoding.UTF8.GetBytes(key), value = Encoding.UTF8.GetBytes(value) });

    public async Task PostAsync(string call, object request)
    {
        using HttpResponseMessage answer = await _http.PostAsJsonAsync($"{Addresses[0]}/v3/{call}", request);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    /// <summary>Creates a handler that trusts the members, and has a certificate with a common name.</summary>
    public SocketsHttpHandler CreateHandler(string name)
    {
        SocketsHttpHandler handler = new() { UseProxy = false };
        if (Certificates?.Issue(name) is var (certificate, key))
        {
            handler.SslOptions.ClientCertificates = [X509Certificate2.CreateFromPemFile(certificate, key)];
            handler.SslOptions.CertificateChainPolicy =
                new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            handler.SslOptions.CertificateChainPolicy.CustomTrustStore.ImportFromPemFile(Certificates.File);
        }

        return handler;
    }

    public async ValueTask DisposeAsync()
    {
        for (int member = 0; member < _members.Length; member++)
            await KillAsync(member);
        _http.Dispose();
        Certificates?.Dispose();
        TemporaryFolder.Delete(_folder);
    }
}
