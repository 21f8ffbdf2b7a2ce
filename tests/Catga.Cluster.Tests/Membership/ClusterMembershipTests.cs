using System.Net;
using Catga.Cluster.Tests.Clusters;
using Catga.Cluster.Tests.Fakes;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Membership;

/// <summary>Membership changes on real nodes in this process.</summary>
[Trait("Kind", "Elections")]
public sealed class ClusterMembershipTests
{
    [Fact]
    public async Task A_follower_adds_and_removes_members_and_every_node_sees_the_changes()
    {
        string[] endpoints = FreePortFinder.Endpoints(4);
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(endpoints[..3]);
        WebApplication leader = await cluster.LeaderAsync();
        IClusterMembership membership = MembershipOf(cluster.Nodes.First(node => node != leader));
        await using IAsyncEnumerator<IReadOnlyList<ClusterMember>> changes = membership.WatchAsync().GetAsyncEnumerator();

        // This node does not ask to join; it waits at its address.
        WebApplication fourth = await cluster.AddAsync(endpoints[3], endpoints);
        Check(await membership.AddAsync(endpoints[3]).InTimeAsync());
        await SeesAsync(changes, members => members.Any(member => member is { Role: MemberRole.Voter } && member.Endpoint == endpoints[3]));
        string leaderName = InProcessRaftCluster.CoordinatorOf(leader).NodeId;
        Check(await membership.RemoveAsync(leaderName).InTimeAsync());

        await SeesAsync(changes, members => members.All(member => member.NodeId != leaderName));
        await Poll.UntilAsync("the fourth node sees the removal", () => MembershipOf(fourth).Members.Count == 3);
        Assert.Equal(CatgaErrorCodes.NotFound, (await membership.RemoveAsync(leaderName).InTimeAsync()).Error?.Code);
        Assert.Contains("it must be an absolute http", (await membership.AddAsync("node4").InTimeAsync()).Error?.Message);
    }

    [Fact]
    public async Task An_observer_joins_automatically_is_ready_and_shows_its_metadata_to_external_programs()
    {
        string[] endpoints = FreePortFinder.Endpoints(2);
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(endpoints[..1]);
        await cluster.LeaderAsync();

        await cluster.AddAsync(endpoints[1], endpoints[..1], builder =>
        {
            builder.Configuration["Cluster:Observer"] = "true";
            builder.Configuration["Cluster:Metadata:zone"] = "west";
        });

        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        await Poll.UntilAsync(
            "the observer is ready",
            async () => (await http.GetAsync(new Uri($"{endpoints[1]}/health/ready"))).StatusCode
                == HttpStatusCode.OK);
        using MembershipClient client = new(new Uri(endpoints[0]), "a secret of many letters");
        ClusterMember observer = (await client.GetMembersAsync().InTimeAsync()).Value.Single(
            member => member.Endpoint == endpoints[1]);
        Assert.Equal((MemberRole.Observer, true, "west"), (observer.Role, observer.IsHealthy, observer.Metadata["zone"]));
        Assert.Single((await client.RemoveAsync(observer.NodeId!).InTimeAsync()).Value);
    }

    private static IClusterMembership MembershipOf(WebApplication node) =>
        node.Services.GetRequiredService<IClusterMembership>();

    private static void Check(CatgaResult<Unit> result) => Assert.True(result.IsSuccess, $"{result.Error}");

    private static async Task SeesAsync(
        IAsyncEnumerator<IReadOnlyList<ClusterMember>> changes, Func<IReadOnlyList<ClusterMember>, bool> expected)
    {
        do
        {
            Assert.True(await changes.MoveNextAsync().InTimeAsync());
        }
        while (!expected(changes.Current));
    }
}
