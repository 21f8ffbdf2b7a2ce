using Catga.Cluster.Database.Etcd;
using Catga.Cluster.Leases;
using Catga.Cluster.Database.Tests.Leases;
using Catga.Cluster.Database.Tests.Servers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Catga.Cluster.Database.Tests.Etcd;

public sealed class EtcdLeaseTests(EtcdServer server) : LeaseContract
{
    private string _cluster = "";

    protected override Task CreateAsync()
    {
        _ = server.Address;
        _cluster = $"test-{Guid.NewGuid()}";
        return Task.CompletedTask;
    }

    private protected override Task<ILeaseStore> OpenAsync() => Task.FromResult<ILeaseStore>(
        new EtcdLeases(new EtcdClient(server.CreateClient, [], new()), _cluster, NullLogger<EtcdLeases>.Instance));
}
