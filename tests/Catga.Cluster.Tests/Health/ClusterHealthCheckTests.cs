using System.Net;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Tests.Fakes;
using Catga.Raft.Hosting;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Catga.Cluster.Tests.Health;

public sealed class ClusterHealthCheckTests
{
    [Fact]
    public async Task A_leader_returns_the_documented_health_response()
    {
        await using HttpNodeWithFakeRaft node = await StartAsync();
        node.Host.Leads(term: 3);

        (HttpStatusCode status, string body) = await GetAsync(node, "/health");

        Assert.Equal(HttpStatusCode.OK, status);
        Assert.Equal(
            $$"""
            {
              "status": "Healthy",
              "results": {
                "cluster": {
                  "status": "Healthy",
                  "description": "This node is the leader",
                  "data": {
                    "NodeId": "{{node.Host.Status.Node}}",
                    "IsLeader": true,
                    "LeaderEndpoint": "{{Endpoint(node)}}"
                  }
                }
              }
            }
            """,
            body,
            ignoreLineEndingDifferences: true);
    }

    [Fact]
    public async Task A_leader_reports_a_singleton_task_that_has_ended()
    {
        await using HttpNodeWithFakeRaft node = await StartAsync();
        node.Host.Leads(term: 3);
        LeadershipTerm term = node.Services.GetRequiredService<IClusterCoordinator>().Status.LeadershipTerm!;
        term.EndedTasks.Enqueue("price import");

        (HttpStatusCode status, string body) = await GetAsync(node, "/health");

        Assert.Equal(HttpStatusCode.OK, status);
        Assert.Contains("\"EndedTasks\": \"price import\"", body);
    }

    [Fact]
    public async Task A_follower_reports_that_the_cluster_has_a_leader()
    {
        await using HttpNodeWithFakeRaft node = await StartAsync();
        node.Host.Follows("http://localhost:5000", term: 3);

        (HttpStatusCode status, string body) = await GetAsync(node, "/health");

        Assert.Equal(HttpStatusCode.OK, status);
        Assert.Contains("\"description\": \"Cluster has a leader\"", body);
        Assert.Contains("\"LeaderEndpoint\": \"http://localhost:5000\"", body);
    }

    [Fact]
    public async Task A_lagging_follower_is_degraded()
    {
        await using HttpNodeWithFakeRaft node = await HttpNodeWithFakeRaft.StartAsync(
            FreePortFinder.Endpoints(1)[0], builder => builder.Services.AddHealthChecks().AddClusterHealthCheck());
        node.Host.Follows("http://localhost:5000", term: 3);
        node.Host.FallsBehind(entries: 70);

        (HttpStatusCode status, string body) = await GetAsync(node, "/health");

        Assert.Equal(HttpStatusCode.OK, status);
        Assert.Contains("\"status\": \"Degraded\"", body);
        Assert.Contains("This node is 70 log entries behind the leader", body);
        Assert.Contains("\"EntriesBehind\": 70", body);
    }

    [Fact]
    public async Task A_node_that_has_lost_its_leader_is_unhealthy()
    {
        await using HttpNodeWithFakeRaft node = await StartAsync();
        node.Host.Follows("http://localhost:5000", term: 3);
        node.Host.FollowsNobody();

        (HttpStatusCode status, string body) = await GetAsync(node, "/health");

        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
        Assert.Contains("\"description\": \"No leader elected in cluster\"", body);
        Assert.Contains("\"LeaderEndpoint\": \"none\"", body);
    }

    [Fact]
    public async Task A_leader_that_has_lost_its_quorum_is_reported_as_such()
    {
        await using HttpNodeWithFakeRaft node = await StartAsync();
        node.Host.Leads(term: 3);
        node.Host.LeaseHolds = false;

        (HttpStatusCode status, string body) = await GetAsync(node, "/health");

        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
        Assert.Contains("\"description\": \"The leader has no quorum\"", body);
        Assert.Contains("\"IsLeader\": false", body);
    }

    [Fact]
    public async Task A_node_without_a_leader_is_live_and_reports_immediately_that_it_is_not_ready()
    {
        await using HttpNodeWithFakeRaft node = await StartAsync();

        (HttpStatusCode ready, string body) = await GetAsync(node, "/health/ready").InTimeAsync();
        Assert.Equal(HttpStatusCode.ServiceUnavailable, ready);
        Assert.Contains("No leader elected in cluster", body);
        Assert.Equal(HttpStatusCode.OK, (await GetAsync(node, "/health/live")).Status);

        node.Host.Follows("http://localhost:5000", term: 3);
        Assert.Equal(HttpStatusCode.OK, (await GetAsync(node, "/health/ready")).Status);
    }

    [Fact]
    public async Task A_probe_waits_at_most_half_a_second_for_a_leader()
    {
        await using NodeWithFakeRaft node = new(services => services.AddHealthChecks().AddClusterHealthCheck());

        Task<HealthReport> probe = node.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        await Poll.UntilAsync("the probe waits for a leader", () => node.Clock.ActiveTimers == 1);
        node.Clock.Advance(TimeSpan.FromMilliseconds(500));

        Assert.Equal(HealthStatus.Unhealthy, (await probe.InTimeAsync()).Status);
    }

    [Fact]
    public async Task A_node_of_a_new_cluster_reports_the_missing_members()
    {
        await using HttpNodeWithFakeRaft node = await StartAsync();
        node.Host.HasMembers(
            node.Host.Status.Members[0], FakeRaftHost.MemberAt("http://localhost:5000") with { IsConnected = false });

        (HttpStatusCode status, string body) = await GetAsync(node, "/health");

        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
        Assert.Contains("needs all members for its first startup. Missing: http://localhost:5000.", body);
    }

    [Fact]
    public async Task A_node_is_ready_only_while_it_is_a_member_that_has_caught_up()
    {
        await using HttpNodeWithFakeRaft node = await StartAsync();
        HostMember self = node.Host.Status.Members[0];
        node.Host.Follows("http://localhost:5000", term: 3);

        node.Host.HasMembers(self with { IsVoter = false });
        Assert.Contains("This node is still receiving the data", (await GetAsync(node, "/health/ready")).Body);
        node.Host.HasMembers(self);
        Assert.Equal(HttpStatusCode.OK, (await GetAsync(node, "/health/ready")).Status);
        node.Host.HasMembers(FakeRaftHost.MemberAt("http://localhost:5000"));

        (HttpStatusCode status, string body) = await GetAsync(node, "/health/ready");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, status);
        Assert.Contains("This node is not a member of the cluster", body);
    }

    [Fact]
    public async Task Endpoints_that_the_application_maps_take_precedence()
    {
        await using HttpNodeWithFakeRaft node = await StartAsync(application =>
        {
            application.MapGet("/health", () => "mine");
            application.MapFallback(() => "a page");
        });
        node.Host.Follows("http://localhost:5000", term: 3);

        Assert.Equal((HttpStatusCode.OK, "mine"), await GetAsync(node, "/health"));
        Assert.Contains("Cluster has a leader", (await GetAsync(node, "/health/ready")).Body);
        Assert.Equal((HttpStatusCode.OK, "a page"), await GetAsync(node, "/elsewhere"));
    }

    private static Task<HttpNodeWithFakeRaft> StartAsync(Action<WebApplication>? map = null) => HttpNodeWithFakeRaft.StartAsync(
        FreePortFinder.Endpoints(1)[0],
        builder => builder.Services.AddHealthChecks().AddClusterHealthCheck(),
        map);

    private static string Endpoint(HttpNodeWithFakeRaft node) => node.Host.Status.Endpoint.GetLeftPart(UriPartial.Authority);

    private static async Task<(HttpStatusCode Status, string Body)> GetAsync(HttpNodeWithFakeRaft node, string path)
    {
        using HttpClient client = new();
        using HttpResponseMessage response = await client.GetAsync(Endpoint(node) + path);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }
}
