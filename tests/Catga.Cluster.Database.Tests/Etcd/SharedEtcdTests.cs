using System.Collections.Concurrent;
using Catga.Cluster.Database.Etcd;
using Catga.Cluster.Database.Tests.Leases;
using Catga.Cluster.Database.Tests.Notes;
using Catga.TestKit.Engines;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Database.Tests.Etcd;

/// <summary>An etcd that others use too, so that Catga must leave its history and its other keys alone.</summary>
public sealed class SharedEtcdTests
{
    private const int History = 20;

    private readonly ConcurrentQueue<string> _log = [];

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public async Task The_log_asks_for_compaction_if_nobody_removes_old_revisions(bool isCompacted, int warnings)
    {
        await using EtcdTestCluster etcd = await EtcdTestCluster.StartAsync();
        for (int change = 0; change <= History; change++)
            await etcd.PutAsync("other", $"{change}");
        if (isCompacted)
            await etcd.PostAsync("kv/compaction", new { revision = History });
        EtcdLeases leases = Open(etcd, "shop");

        await leases.ReadAsync(TestToken);
        await leases.ReadAsync(TestToken);

        Assert.Equal(warnings, _log.Count(line => line.Contains("--auto-compaction-retention", StringComparison.Ordinal)));
        await etcd.PostAsync("kv/range", new { key = "other"u8.ToArray(), revision = isCompacted ? History : 2 });
    }

    [Fact]
    public async Task A_cluster_whose_name_is_a_prefix_of_another_has_its_own_leader()
    {
        await using EtcdTestCluster etcd = await EtcdTestCluster.StartAsync();
        await new LeaseElectionTestCluster(Open(etcd, "shop/europe")).ElectAsync();

        Assert.Empty(await Open(etcd, "shop").ReadAsync(TestToken));
    }

    [Fact]
    public async Task A_key_of_another_program_is_reported()
    {
        await using EtcdTestCluster etcd = await EtcdTestCluster.StartAsync();
        await etcd.PutAsync("shop/colour", "red");

        Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => Open(etcd, "shop").ReadAsync(TestToken));

        Assert.StartsWith("The etcd key shop/colour is not a Catga lease.", refusal.Message);
    }

    private EtcdLeases Open(EtcdTestCluster etcd, string cluster) => new(
        new EtcdClient(() => new(etcd.CreateHandler("shop")) { BaseAddress = new Uri(etcd.Addresses[0]) }, [], new()),
        cluster,
        new LoggerFactory([new RecordingLogger(_log)]).CreateLogger<EtcdLeases>())
    {
        MaxRevisions = History,
    };
}
