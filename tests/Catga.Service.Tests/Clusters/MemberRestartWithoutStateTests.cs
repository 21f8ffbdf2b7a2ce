using Catga.Cluster;
using Catga.Service.Tests.OneCall;
using Catga.Service.Tests.Shop;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.Service.Tests.Clusters;

/// <summary>A member restarts without its folder and without its list of members.</summary>
[Trait("Kind", "Elections")]
public sealed class MemberRestartWithoutStateTests(TestDatabaseFixture databases)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task It_reports_that_its_former_cluster_calls_it()
    {
        IReadOnlyList<int> ports = FreePorts.Choose(2);
        await using TestService other = Create(ports[0], ports);
        await using (TestService member = Create(ports[1], ports))
        {
            await Task.WhenAll(other.StartAsync(), member.StartAsync());
            await other.Services.Get<IClusterCoordinator>().WaitForLeaderAsync(TestToken);
        }

        await using TestService lone = await Create(ports[1], members: []).StartAsync();

        await Poll.UntilAsync("the warning", () => lone.CountWarnings("CATGA2025") > 0);
        HealthCheckService checks = lone.Services.Get<HealthCheckService>();
        await Poll.UntilAsync("the degraded status", async () => (await checks.CheckHealthAsync(TestToken)).Status == HealthStatus.Degraded);
        Assert.Equal(1, lone.CountWarnings("CATGA2025"));
        Assert.Equal(0, other.CountWarnings("CATGA2025"));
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
