using Catga.Cluster;
using Catga.Service.Tests.Shop;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Hosting;

namespace Catga.Service.Tests.Clusters;

/// <summary>A member restarts without its folder and without its list of members.</summary>
[Trait("Kind", "Elections")]
public sealed class MemberRestartWithoutStateTests(TestDatabaseFixture databases)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task It_stops_when_its_former_cluster_calls_it()
    {
        IReadOnlyList<int> ports = FreePorts.Choose(2);
        await using TestService other = Create(ports[0], ports);
        await using (TestService member = Create(ports[1], ports))
        {
            await Task.WhenAll(other.StartAsync(), member.StartAsync());
            await other.Services.Get<IClusterCoordinator>().WaitForLeaderAsync(TestToken);
        }

        TestService lone = Create(ports[1], members: []);

        // The call can arrive before the startup has ended.
        await Record.ExceptionAsync(lone.StartAsync);
        await Poll.UntilAsync("the stop", () => lone.Services.Get<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
        Assert.False(lone.Services.Get<IClusterCoordinator>().IsLeader);
        Assert.Contains("This node runs alone, but", lone.Warnings);
        Assert.DoesNotContain("This node runs alone, but", other.Warnings);
        await Record.ExceptionAsync(() => lone.DisposeAsync().AsTask());
    }

    private TestService Create(int port, IReadOnlyList<int> members)
    {
        string address = $"http://localhost:{port}";
        TestService node = new(
        [
            $"urls={address}", $"Cluster:LocalNodeEndpoint={address}", "Cluster:HandOverTimeout=00:00:00.1",
            $"Cluster:PersistentStatePath={Path.Combine(databases.Folder, $"{Guid.NewGuid():N}")}",
            .. members.Select((member, index) => $"Cluster:Members:{index}=http://localhost:{member}"),
        ])
        {
            Register = services => services.AddWork().WithReplicatedStore(),
        };
        node.Http.BaseAddress = new(address);
        return node;
    }
}
