using System.Net.Sockets;
using Catga.Cluster;
using Catga.Integration.Tests.Applications.Users;
using Catga.Service;
using Catga.Testing;
using Catga.TestKit.Waiting;
using Npgsql;

namespace Catga.Integration.Tests.Cluster;

[Trait("Kind", "RealTime")]
public sealed class SlowDatabaseLeaderTests : ApplicationTest
{
    [Fact]
    public async Task A_leader_hands_over_if_only_its_database_connection_is_slow()
    {
        string direct = NewPostgres();
        await using Office office = new(new DbContextOptionsBuilder<Office>().UseNpgsql(direct).Options);
        await office.Database.EnsureCreatedAsync(TestContext.Current.CancellationToken);
        NpgsqlConnectionStringBuilder throttled = new(direct);
        using ThrottlingTcpProxy proxy = new(new UnixDomainSocketEndPoint($"{throttled.Host}/.s.PGSQL.{throttled.Port}"));
        (throttled.Host, throttled.Port) = (proxy.Address.Host, proxy.Address.Port);
        Queue<string> connections = new([throttled.ConnectionString, direct]);
        await using TestCluster cluster = await TestCluster.StartAsync(
            services =>
            {
                string connection = connections.Dequeue();
                services.AddDbContext<Office>(options => options.UseNpgsql(connection)).AddCatga().WithDatabase<Office>().UseLeader();
            },
            nodes: 2,
            TestContext.Current.CancellationToken);
        IClusterCoordinator successor = cluster.Followers[0].Services.GetRequiredService<IClusterCoordinator>();

        proxy.Delay = TimeSpan.FromSeconds(1.5);

        await cluster.RunUntilAsync(() => successor.IsLeader, timeout: Deadline.Default);
        Assert.Equal(successor.NodeId, cluster.Leader.Services.GetRequiredService<IClusterCoordinator>().NodeId);
    }
}
