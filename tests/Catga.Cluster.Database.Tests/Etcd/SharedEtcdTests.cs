using System.Collections.Concurrent;
using Catga.Cluster.Database.Etcd;
using Catga.Cluster.Database.Tests.Leases;
using Catga.Cluster.Database.Tests.Notes;
using Catga.Cluster.Leases;
using Catga.TestKit.Engines;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Database.Tests.Etcd;

/// <summary>An etcd that others use too, so that Catga must keep its recent history and its other keys.</summary>
public sealed class SharedEtcdTests
{
    private const int History = 20;

    private readonly ConcurrentQueue<string> _log = [];

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Renewals_do_not_fill_an_etcd_that_nobody_compacts()
    {
        await using EtcdTestCluster etcd = await EtcdTestCluster.StartAsync();
        await etcd.PutAsync("other", "kept");
        EtcdLeases leases = Open(etcd, "shop");

        LeaseRecord? held = null;
        for (int version = 1; version <= 10 * History; version++)
        {
            LeaseRecord next = new() { Name = LeaseRecord.Leader, Version = version, Epoch = 1, Holder = "a", Milliseconds = 1 };
            Assert.True(await leases.TryChangeAsync(held, next, TestToken));
            held = Assert.Single(await leases.ReadAsync(TestToken));
        }

        Assert.Null(await ReadOtherAsync(etcd, revision: 8 * History));
        Assert.Equal("kept", await ReadOtherAsync(etcd, revision: (9 * History) + 2));
        Assert.Empty(_log);
    }

    [Fact]
    public async Task The_changes_of_another_program_cause_no_compaction()
    {
        await using EtcdTestCluster etcd = await EtcdTestCluster.StartAsync();
        await new LeaseElectionTestCluster(Open(etcd, "shop")).ElectAsync();
        for (int change = 0; change < 4 * History; change++)
            await etcd.PutAsync("other", $"{change}");

        await Open(etcd, "shop").ReadAsync(TestToken);

        Assert.Equal("", await ReadOtherAsync(etcd, revision: 1));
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

    private static EtcdClient Connect(EtcdTestCluster etcd) =>
        new(() => new(etcd.CreateHandler("shop")) { BaseAddress = new Uri(etcd.Addresses[0]) }, [], new());

    private static async Task<string?> ReadOtherAsync(EtcdTestCluster etcd, long revision) =>
        await Connect(etcd).ReadAsync(new() { Key = ByteString.CopyFromUtf8("other"), Revision = revision }, TestToken) is { } found
            ? found.Kvs.SingleOrDefault()?.Value.ToStringUtf8() ?? ""
            : null;

    private EtcdLeases Open(EtcdTestCluster etcd, string cluster) =>
        new(Connect(etcd), cluster, new LoggerFactory([new RecordingLogger(_log)]).CreateLogger<EtcdLeases>()) { KeptRenewals = History };
}
