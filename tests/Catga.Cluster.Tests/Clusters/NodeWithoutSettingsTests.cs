using System.Net;
using Catga.Cluster.DependencyInjection;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Tests.Clusters;

public sealed class NodeWithoutSettingsTests
{
    [Theory]
    [InlineData("http://127.0.0.1:0")]
    [InlineData("http://0.0.0.0:0")]
    public async Task A_node_without_settings_leads_and_has_no_endpoints_for_other_nodes(string url)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddCatgaCluster();
        builder.Services.AddHealthChecks().AddClusterHealthCheck();
        await using WebApplication app = builder.Build();
        app.Urls.Add(url);

        await app.StartAsync();

        IClusterCoordinator coordinator = app.Services.GetRequiredService<IClusterCoordinator>();
        await Poll.UntilAsync("the node leads", () => coordinator.IsLeader);
        using HttpClient http = new() { BaseAddress = new Uri(app.Urls.Single().Replace("0.0.0.0", "127.0.0.1")) };
        foreach (string path in new[] { "/.catga/raft", "/.catga/commands" })
        {
            using HttpResponseMessage response = await http.GetAsync(path);
            Assert.Equal(HttpStatusCode.NotFound, response.StatusCode);
        }
    }
}
