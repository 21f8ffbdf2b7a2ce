using Catga.Cluster.Database.Etcd;
using Catga.Cluster.Leases;
using Catga.Cluster.Database.Tests.Leases;
using Catga.Cluster.Database.Tests.Servers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Catga.Cluster.Database.Tests.Etcd;

public class EtcdLeaseTests(EtcdServer server) : LeaseContract
{
    private string _cluster = "";

    protected virtual EtcdOptions Options => new();

    protected override Task CreateAsync()
    {
        _ = server.Address;
        _cluster = $"test-{Guid.NewGuid()}";
        return Task.CompletedTask;
    }

    private protected override Task<ILeaseStore> OpenAsync() => Task.FromResult<ILeaseStore>(
        new EtcdLeases(new EtcdClient(server.CreateClient, [], Options), _cluster, NullLogger<EtcdLeases>.Instance));
}

/// <summary>The same rules with gRPC, which a node uses if it has a certificate.</summary>
[Trait("Suite", "Extended")]
public sealed class EtcdGrpcLeaseTests(EtcdServer server) : EtcdLeaseTests(server)
{
    protected override EtcdOptions Options => new() { CertificateFile = "only the HTTP client would read it" };
}
