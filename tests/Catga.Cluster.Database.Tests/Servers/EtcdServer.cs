using Catga.TestKit.Engines;

[assembly: AssemblyFixture(typeof(Catga.Cluster.Database.Tests.Servers.EtcdServer))]

namespace Catga.Cluster.Database.Tests.Servers;

/// <summary>An etcd with one node, which all tests share.</summary>
public sealed class EtcdServer : IAsyncLifetime
{
    private EtcdTestCluster? _server;

    /// <summary>The address. Skips the test if etcd is not installed.</summary>
    public Uri Address
    {
        get
        {
            Assert.SkipUnless(
                _server is not null, "etcd is not installed. eng/install servers installs it on Debian.");
            return new Uri(_server.Addresses[0]);
        }
    }

    public async ValueTask InitializeAsync() =>
        _server = EtcdTestCluster.IsInstalled ? await EtcdTestCluster.StartAsync() : null;

    public ValueTask DisposeAsync() => _server?.DisposeAsync() ?? default;

    /// <summary>Creates a client of this server.</summary>
    internal HttpClient CreateClient()
    {
        Uri address = Address;
        return new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = address };
    }
}
