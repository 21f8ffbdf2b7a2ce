using System.Net;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.DotNext;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.AspNetCore.Rewrite;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Engines.Tests.DotNext.Security;

public sealed class PathBaseAuthenticationTests
{
    private const string Protocol = "/cluster-consensus/raft";

    private static readonly string[] Paths =
        [Protocol, $"/shop{Protocol}", $"/SHOP{Protocol.ToUpperInvariant()}/", $"/shop{Protocol}/more", "/rewritten"];

    private readonly int[] _ports = [.. FreePorts.Choose(2)];

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("", HttpStatusCode.Unauthorized)]
    [InlineData("AllowedNetworks", HttpStatusCode.Forbidden)]
    [InlineData("AllowedPort", HttpStatusCode.NotFound)]
    public async Task An_unsigned_message_is_refused_on_every_path_that_leads_to_DotNext(string setting, HttpStatusCode expected)
    {
        await using WebApplication node = await StartAsync(setting);
        using HttpClient http = new();

        foreach (string path in Paths)
            Assert.Equal((path, expected), (path, await SendAsync(http, path, isMessage: true)));
    }

    [Fact]
    public async Task A_signed_message_is_accepted_below_the_path_base()
    {
        await using WebApplication node = await StartAsync();
        using HttpClient http = node.Services.GetRequiredService<IHttpClientFactory>().CreateClient(PeerSigner.ClientName);

        Assert.Equal(HttpStatusCode.OK, await SendAsync(http, $"/shop{Protocol}", isMessage: true));
    }

    [Fact]
    public async Task The_application_keeps_its_own_requests_also_on_a_similar_path()
    {
        await using WebApplication node = await StartAsync("AllowedNetworks");
        using HttpClient http = new();

        Assert.Equal(HttpStatusCode.OK, await SendAsync(http, $"/shop/articles{Protocol}", isMessage: false));
    }

    private async Task<HttpStatusCode> SendAsync(HttpClient http, string path, bool isMessage)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, $"http://127.0.0.1:{_ports[1]}{path}");
        request.Headers.Add("X-Forwarded-Prefix", "/proxy");
        request.Headers.Add("X-Forwarded-For", "127.0.0.2");
        if (isMessage)
        {
            request.Headers.Add("x-raft-message-type", "Resign");
            request.Headers.Add("X-Raft-Node-ID", $"{default(global::DotNext.Net.Cluster.ClusterMemberId)}");
            request.Headers.Add("X-Request-ID", "1");
        }

        using HttpResponseMessage response = await http.SendAsync(request, TestToken);
        return response.StatusCode;
    }

    private async Task<WebApplication> StartAsync(string setting = "")
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls([.. _ports.Select(port => $"http://127.0.0.1:{port}")]);
        builder.Configuration["Cluster:Secret"] = "a secret of many letters";
        if (setting == "AllowedNetworks")
            builder.Configuration["Cluster:AllowedNetworks:0"] = "127.0.0.2/32";
        if (setting == "AllowedPort")
            builder.Configuration["Cluster:AllowedPort"] = $"{_ports[0]}";
        builder.Services.UseConsensusOnlyLog().UseInMemoryConfigurationStorage();
        builder.JoinCluster((HttpClusterMemberConfiguration member, IConfiguration _, IHostEnvironment _) =>
        {
            (member.PublicEndPoint, member.ColdStart) = (new Uri($"http://127.0.0.1:{_ports[0]}"), true);

            // By default, the signing client must connect within the election timeout, which a busy machine can miss.
            member.RpcTimeout = member.RequestTimeout = Deadline.Default;
        });
        builder.Services.UseDotNextCluster().AddCatgaCluster();

        WebApplication node = builder.Build();
        node.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.All });
        node.UsePathBase("/shop");
        node.UseRewriter(new RewriteOptions().AddRewrite("^rewritten$", Protocol, skipRemainingRules: true));
        node.UseConsensusProtocolHandler();
        node.MapPost($"/articles{Protocol}", static () => "An article");
        await node.StartAsync(TestToken);
        return node;
    }
}
