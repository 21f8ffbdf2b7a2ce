using System.Net;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Tests.Clusters;
using Catga.Cluster.Tests.Fakes;
using Catga.Raft.Hosting.Recovery;
using Catga.Raft.Hosting.Storage;
using Catga.Store;
using Catga.Store.Recovery;
using Catga.TestKit.Processes;

namespace Catga.Cluster.Tests.Store.Recovery;

[Trait("Kind", "Elections")]
public sealed class BackupEndpointTests : IDisposable
{
    private const string Secret = "a secret of many letters";
    private readonly string _root = Directory.CreateTempSubdirectory("catga-backup-").FullName;

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    private string Target => Path.Combine(_root, "the.backup");

    public void Dispose() => TemporaryFolder.Delete(_root);

    [Fact(Timeout = 120_000)]
    public async Task A_backup_can_be_downloaded_from_a_running_node_but_only_with_the_secret()
    {
        await using InProcessRaftCluster cluster = await StartAsync();
        Uri node = new(InProcessRaftCluster.CoordinatorOf(await cluster.LeaderAsync()).LeaderEndpoint!);

        HttpRequestException wrong =
            await Assert.ThrowsAsync<HttpRequestException>(() => DownloadAsync(node, "another secret of letters"));
        Assert.Empty(Directory.GetFiles(_root));
        BackupDescription backup = await DownloadAsync(node, Secret);
        NodeStorageException twice = await Assert.ThrowsAsync<NodeStorageException>(() => DownloadAsync(node, Secret));

        Assert.Contains("the secret is wrong", wrong.Message, StringComparison.Ordinal);
        Assert.Contains("already exists", twice.Message, StringComparison.Ordinal);
        Assert.Equal([Target], Directory.GetFiles(_root));
        Assert.Equal(backup, backup with { Cluster = StoreRecovery.Check(Target).Cluster });
    }

    [Fact(Timeout = 120_000)]
    public async Task A_recorded_request_for_a_backup_cannot_be_used_again()
    {
        await using InProcessRaftCluster cluster = await StartAsync();
        Uri node = new(InProcessRaftCluster.CoordinatorOf(await cluster.LeaderAsync()).LeaderEndpoint!);
        RequestSigner proof = new(Secret);
        string first = proof.SignRequest("unknown", body: []);
        string number;
        using (HttpResponseMessage refusal = await RequestAsync(node, first))
            number = proof.ReadRefusal(refusal, first[^RequestSigner.Length..])!;
        string second = proof.SignRequest(number, body: []);

        using HttpResponseMessage backup = await RequestAsync(node, second);
        using HttpResponseMessage repeated = await RequestAsync(node, second);
        using HttpResponseMessage wrong = await RequestAsync(node, new RequestSigner("another").SignRequest(number, body: []));
        using HttpResponseMessage nonsense = await RequestAsync(node, "0 0 0");

        Assert.Equal(
            [HttpStatusCode.OK, HttpStatusCode.Unauthorized, HttpStatusCode.Unauthorized, HttpStatusCode.Unauthorized],
            new[] { backup, repeated, wrong, nonsense }.Select(response => response.StatusCode));
    }

    [Fact(Timeout = 120_000)]
    public async Task The_error_explains_that_the_node_has_no_endpoint_for_backups()
    {
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(1, builder => builder.Services.AddReplicatedStore());
        Uri node = new(InProcessRaftCluster.CoordinatorOf(await cluster.LeaderAsync()).LeaderEndpoint!);

        HttpRequestException refused = await Assert.ThrowsAsync<HttpRequestException>(() => DownloadAsync(node, Secret));

        Assert.Equal($"{node} did not send a backup: the application does not call MapStoreBackup.", refused.Message);
    }

    private static async Task<InProcessRaftCluster> StartAsync()
    {
        InProcessRaftCluster cluster = new();
        string[] endpoints = FreePortFinder.Endpoints(1);
        await cluster.AddAsync(
            endpoints[0], endpoints, builder => builder.Services.AddReplicatedStore(), application => application.MapStoreBackup());
        return cluster;
    }

    private static async Task<HttpResponseMessage> RequestAsync(Uri node, string proof)
    {
        using HttpClient http = new();
        using HttpRequestMessage request = new(HttpMethod.Get, new Uri(node, BackupEndpoint.Path));
        request.Headers.TryAddWithoutValidation(RequestSigner.Header, proof);
        return await http.SendAsync(request, TestToken);
    }

    private Task<BackupDescription> DownloadAsync(Uri node, string secret) =>
        StoreRecovery.DownloadBackupAsync(node, Target, secret, cancellationToken: TestToken);
}
