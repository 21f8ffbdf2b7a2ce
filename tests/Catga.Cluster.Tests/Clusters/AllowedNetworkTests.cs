using System.Net;
using System.Net.Sockets;
using Catga.Cluster.Forwarding;
using Catga.Cluster.Forwarding.Receiving;
using Catga.Cluster.Tests.Fakes;
using Catga.Store;
using Catga.TestKit.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Clusters;

[Trait("Kind", "Elections")]
public sealed class AllowedNetworkTests
{
    [Fact(Timeout = 120_000)]
    public async Task Only_callers_from_allowed_networks_reach_the_endpoints_of_the_nodes()
    {
        PlatformSkip.SkipOnMacOS("macOS has only one IPv4 loopback address.");
        await using InProcessRaftCluster cluster = await InProcessRaftCluster.StartAsync(
            3, builder => builder.Configuration["Cluster:AllowedNetworks:0"] = "127.0.0.1/32");
        WebApplication leader = await cluster.LeaderAsync();
        using HttpClient allowed = From("127.0.0.1");
        using HttpClient stranger = From("127.0.0.2");

        Assert.Equal(HttpStatusCode.OK, await PostCommandsAsync(allowed, leader));
        Assert.Equal(HttpStatusCode.Forbidden, await PostCommandsAsync(stranger, leader));
        Assert.Equal(HttpStatusCode.Forbidden, await GetAsync(stranger, leader, "/.catga/raft"));
        Assert.Equal(HttpStatusCode.Forbidden, await GetAsync(stranger, leader, "/.catga/backup"));
        Assert.Equal(HttpStatusCode.OK, await GetAsync(stranger, leader, "/health"));
        Assert.Contains(cluster.Log.Lines, line => line.Contains("not in Cluster:AllowedNetworks"));
    }

    [Fact(Timeout = 120_000)]
    public async Task The_backup_endpoint_checks_the_address_of_the_connection_below_a_path_base_and_in_a_group()
    {
        PlatformSkip.SkipOnMacOS("macOS has only one IPv4 loopback address.");
        await using InProcessRaftCluster cluster = new();
        string[] endpoints = FreePortFinder.Endpoints(1);
        WebApplication node = await cluster.AddAsync(
            endpoints[0],
            endpoints,
            builder =>
            {
                builder.Configuration["Cluster:AllowedNetworks:0"] = "127.0.0.2/32";
                builder.Services.AddReplicatedStore();
            },
            app =>
            {
                app.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.All });
                app.UsePathBase("/shop");
                app.MapStoreBackup();
                app.MapGroup("/admin").MapStoreBackup();
            });
        using HttpClient allowed = From("127.0.0.2");
        using HttpClient stranger = From("127.0.0.1");
        allowed.DefaultRequestHeaders.Add("X-Forwarded-For", "127.0.0.1");
        stranger.DefaultRequestHeaders.Add("X-Forwarded-For", "127.0.0.2");
        stranger.DefaultRequestHeaders.Add("X-Forwarded-Prefix", "/proxy");

        foreach (string path in (string[])["/shop/.catga/backup", "/SHOP/.Catga/backup/", "/admin/.catga/backup"])
        {
            Assert.Equal(HttpStatusCode.Forbidden, await GetAsync(stranger, node, path));
            Assert.Equal(HttpStatusCode.Unauthorized, await GetAsync(allowed, node, path));
        }
    }

    private static HttpClient From(string address) => new(new SocketsHttpHandler
    {
        ConnectCallback = async (context, cancellationToken) =>
        {
            Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(new IPEndPoint(IPAddress.Parse(address), 0));
            await socket.ConnectAsync(context.DnsEndPoint, cancellationToken);
            return new NetworkStream(socket, ownsSocket: true);
        },
    });

    private static async Task<HttpStatusCode> GetAsync(HttpClient http, WebApplication node, string path)
    {
        using HttpResponseMessage response = await http.GetAsync(AddressOf(node) + path, TestContext.Current.CancellationToken);
        return response.StatusCode;
    }

    /// <summary>Sends a correctly signed request without commands.</summary>
    private static async Task<HttpStatusCode> PostCommandsAsync(HttpClient http, WebApplication node)
    {
        RequestSigner proof = new("a secret of many letters");
        string number = node.Services.GetRequiredService<RequestSigner>().Number;
        using HttpRequestMessage request = new(HttpMethod.Post, AddressOf(node) + CommandEndpoint.Path)
        {
            Content = new StringContent("[]"),
        };
        request.Headers.TryAddWithoutValidation(RequestSigner.Header, proof.SignRequest(number, "[]"u8));
        using HttpResponseMessage response = await http.SendAsync(request, TestContext.Current.CancellationToken);
        return response.StatusCode;
    }

    private static string AddressOf(WebApplication node) => $"http://{InProcessRaftCluster.CoordinatorOf(node).NodeId}";
}
