using System.Net;
using Catga.Cluster.Tests.Clusters;
using Catga.Cluster.Tests.Fakes;
using Catga.Store;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.Options;

namespace Catga.Cluster.Tests.Listening;

public sealed class AllowedPortTests
{
    private static readonly string[] Paths = ["/.catga/commands", "/.catga/raft", "/.CATGA/backup", "/shop/.catga/backup"];

    private readonly string[] _endpoints = FreePortFinder.Endpoints(2);

    private Uri Internal => new(_endpoints[0]);

    private Uri Public => new(_endpoints[1]);

    [Fact]
    public async Task The_node_endpoints_respond_only_on_the_allowed_port_regardless_of_the_headers()
    {
        await using InProcessRaftCluster cluster = new();
        await StartAsync(cluster, "Cluster:AllowedPort", Internal.Port);

        foreach (string path in Paths)
        {
            Assert.Equal(HttpStatusCode.NotFound, await GetAsync(Public, path, claimed: Internal));
            Assert.NotEqual(HttpStatusCode.NotFound, await GetAsync(Internal, path, claimed: Public));
        }

        Assert.Equal(HttpStatusCode.OK, await GetAsync(Public, "/health/live", claimed: Public));
        Assert.Contains(cluster.Log.Lines, line => line.Contains("Cluster:AllowedPort"));
    }

    [Fact]
    public async Task A_misspelled_setting_stops_the_startup()
    {
        await using InProcessRaftCluster cluster = new();

        Exception failure = await Assert.ThrowsAnyAsync<Exception>(() => StartAsync(cluster, "Cluster:AllowedPorts", Internal.Port));

        Assert.Contains("Did you mean Cluster:AllowedPort?", failure.Message);
    }

    [Fact]
    public async Task Startup_fails_if_the_other_nodes_would_use_another_port()
    {
        await using InProcessRaftCluster cluster = new();

        InvalidOperationException failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => StartAsync(cluster, "Cluster:AllowedPort", Public.Port));

        Assert.Contains($"Cluster:AllowedPort is {Public.Port}", failure.Message);
    }

    [Fact]
    public async Task Startup_fails_if_the_number_is_not_a_port()
    {
        await using InProcessRaftCluster cluster = new();

        OptionsValidationException failure = await Assert.ThrowsAsync<OptionsValidationException>(
            () => StartAsync(cluster, "Cluster:AllowedPort", 0));

        Assert.Contains("Cluster:AllowedPort is 0", failure.Message);
    }

    private static async Task<HttpStatusCode> GetAsync(Uri node, string path, Uri claimed)
    {
        using HttpClient http = new();
        using HttpRequestMessage request = new(HttpMethod.Get, new Uri(node, path))
        {
            Headers = { { "Host", claimed.Authority }, { "X-Forwarded-Host", claimed.Authority } },
        };
        using HttpResponseMessage response = await http.SendAsync(request, TestContext.Current.CancellationToken);
        return response.StatusCode;
    }

    private Task<WebApplication> StartAsync(InProcessRaftCluster cluster, string setting, int port) => cluster.AddAsync(
        _endpoints[0],
        _endpoints[..1],
        builder =>
        {
            builder.WebHost.UseUrls(_endpoints);
            builder.Configuration[setting] = $"{port}";
            builder.Services.AddReplicatedStore();
        },
        app =>
        {
            app.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.All });
            app.UsePathBase("/shop");
            app.MapStoreBackup();
        });
}
