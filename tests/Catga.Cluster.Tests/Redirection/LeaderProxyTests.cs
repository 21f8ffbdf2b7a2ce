using System.Net;
using Catga.Cluster.Tests.Clusters;
using Catga.Cluster.Tests.Fakes;
using Catga.Cluster.Yarp;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Redirection;

[Trait("Kind", "Elections")]
public sealed class LeaderProxyTests : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false });

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public void Dispose() => _http.Dispose();

    [Fact(Timeout = 120_000)]
    public async Task Any_node_gives_the_answer_of_the_leader_with_its_status_headers_and_cookies()
    {
        await using RealCluster cluster = await RealCluster.StartAsync(3, Configure, Map);
        WebApplication leader = await cluster.LeaderAsync();

        foreach (WebApplication node in cluster.Nodes)
        {
            string address = RealCluster.CoordinatorOf(node).NodeId;
            using HttpRequestMessage request = new(HttpMethod.Post, $"http://{address}/orders/tea%20pot?size=large")
            {
                Content = new StringContent("2"),
                Headers = { { "Cookie", "user=ann" }, { "Authorization", "Bearer token" } },
            };
            using HttpResponseMessage response = await _http.SendAsync(request, Cancelled);

            Assert.Equal(HttpStatusCode.UnprocessableEntity, response.StatusCode);
            Assert.Equal(["last=2; path=/"], response.Headers.GetValues("Set-Cookie"));
            Assert.Equal(
                $"{RealCluster.CoordinatorOf(leader).NodeId}: ann with Bearer token orders 2 tea pot, ?size=large",
                await response.Content.ReadAsStringAsync(Cancelled));
        }
    }

    [Fact(Timeout = 120_000)]
    public async Task A_response_arrives_while_the_leader_still_writes_it()
    {
        await using RealCluster cluster = await RealCluster.StartAsync(3, Configure, Map);
        WebApplication leader = await cluster.LeaderAsync();
        WebApplication follower = cluster.Nodes.First(node => node != leader);
        Parking parking = leader.Services.GetRequiredService<Parking>();
        parking.Close();

        using HttpResponseMessage response = await _http.GetAsync(
            $"http://{RealCluster.CoordinatorOf(follower).NodeId}/orders/lines",
            HttpCompletionOption.ResponseHeadersRead,
            Cancelled);
        using StreamReader lines = new(await response.Content.ReadAsStreamAsync(Cancelled));

        Assert.Equal("first", await lines.ReadLineAsync(Cancelled));
        parking.Open();
        Assert.Equal("second", await lines.ReadLineAsync(Cancelled));
    }

    [Fact]
    public async Task Two_nodes_that_disagree_about_the_leader_do_not_send_a_request_in_circles()
    {
        string[] endpoints = FreePorts.Endpoints(2);
        await using HttpNode one = await HttpNode.StartAsync(endpoints[0], Configure, Map);
        await using HttpNode other = await HttpNode.StartAsync(endpoints[1], Configure, Map);
        one.Host.Follows(endpoints[1], term: 1);
        other.Host.Follows(endpoints[0], term: 1);

        await IsRefusedAsync(one);
    }

    [Fact]
    public async Task A_leader_that_cannot_be_reached_has_done_nothing()
    {
        string[] endpoints = FreePorts.Endpoints(2);
        await using HttpNode node = await HttpNode.StartAsync(endpoints[0], Configure, Map);

        await IsRefusedAsync(node);
        node.Host.Follows(endpoints[1], term: 1);
        await IsRefusedAsync(node);
    }

    [Fact]
    public async Task An_application_without_YARP_does_not_start()
    {
        InvalidOperationException failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => HttpNode.StartAsync(FreePorts.Endpoints(1)[0], map: Map));

        Assert.Contains("AddHttpForwarder", failure.Message);
    }

    private async Task IsRefusedAsync(HttpNode node)
    {
        using HttpResponseMessage response =
            await _http.PostAsync($"{node.Endpoint}/orders/tea", new StringContent("2"), Cancelled);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.NotNull(response.Headers.RetryAfter);
        Assert.Contains(ClusterErrorCodes.NoLeader, await response.Content.ReadAsStringAsync(Cancelled));
    }

    private static void Configure(WebApplicationBuilder builder) => builder.Services.AddHttpForwarder();

    private static void Map(WebApplication app)
    {
        app.UseLeaderProxy("/orders");
        app.MapPost("/orders/{item}", async (string item, HttpContext context, IClusterCoordinator cluster) =>
        {
            using StreamReader body = new(context.Request.Body);
            string count = await body.ReadToEndAsync();
            context.Response.StatusCode = StatusCodes.Status422UnprocessableEntity;
            context.Response.Cookies.Append("last", count);
            await context.Response.WriteAsync(
                $"{cluster.NodeId}: {context.Request.Cookies["user"]} with {context.Request.Headers.Authorization} "
                + $"orders {count} {item}, {context.Request.QueryString}");
        });
        app.MapGet("/orders/lines", async (HttpResponse response, Parking parking) =>
        {
            await response.WriteAsync("first\n");
            await response.Body.FlushAsync();
            await parking.StopAsync(Cancelled);
            await response.WriteAsync("second\n");
        });
    }
}
