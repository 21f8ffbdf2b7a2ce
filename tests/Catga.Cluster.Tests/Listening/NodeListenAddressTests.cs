using System.Net;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Listeners;
using Catga.Cluster.Tests.Fakes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Tests.Listening;

public sealed class NodeListenAddressTests
{
    [Fact]
    public async Task A_node_listens_on_its_own_address_in_addition_to_those_of_its_host()
    {
        string[] endpoints = FreePortFinder.Endpoints(2);
        await using WebApplication node = Build(endpoints[0], secret: null, builder => builder.WebHost.UseUrls(endpoints[1]));

        await node.StartAsync();

        Assert.Equal([endpoints[1], endpoints[0]], node.Urls);
        await node.StopAsync();
    }

    [Fact]
    public async Task A_host_address_that_covers_the_node_address_is_sufficient()
    {
        string endpoint = FreePortFinder.Endpoints(1)[0];
        await using WebApplication node = Build(endpoint, secret: null, builder => builder.WebHost.UseUrls(endpoint));

        await node.StartAsync();

        Assert.Equal([endpoint], node.Urls);
        await node.StopAsync();
    }

    [Fact]
    public async Task Startup_fails_if_code_binds_only_another_address()
    {
        string[] endpoints = FreePortFinder.Endpoints(2);
        await using WebApplication node = Build(endpoints[0], secret: null, builder =>
            builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, new Uri(endpoints[1]).Port)));

        InvalidOperationException refused = await Assert.ThrowsAsync<InvalidOperationException>(() => node.StartAsync());

        Assert.Contains($"listens on {endpoints[1]}", refused.Message);
        Assert.Contains($"Cluster:LocalNodeEndpoint is {endpoints[0]}", refused.Message);
    }

    [Fact]
    public async Task A_node_that_other_machines_can_reach_does_not_start_without_a_secret()
    {
        string endpoint = FreePortFinder.Endpoints(1)[0];
        await using WebApplication node = Build(endpoint, secret: null, builder =>
            builder.WebHost.UseUrls($"http://0.0.0.0:{new Uri(endpoint).Port}"));

        InvalidOperationException refused = await Assert.ThrowsAsync<InvalidOperationException>(() => node.StartAsync());

        Assert.Contains("Cluster:Secret", refused.Message);
    }

    [Theory]
    [InlineData("http://localhost:5000", "http://localhost:5000", true)]
    [InlineData("http://127.0.0.1:5000", "http://localhost:5000", true)]
    [InlineData("http://+:5000", "http://node0:5000", true)]
    [InlineData("http://[::]:5000", "http://node0:5000", true)]
    [InlineData("http://10.0.0.4:5000", "http://node0:5000", true)]
    [InlineData("http://localhost:5000", "http://node0:5000", false)]
    [InlineData("http://localhost:5001", "http://localhost:5000", false)]
    [InlineData("https://localhost:5000", "http://localhost:5000", false)]
    [InlineData("http://unix:/run/shop.sock", "http://localhost:5000", false)]
    public void Covers_detects_whether_a_bound_address_includes_the_node_address(string bound, string local, bool covers) =>
        Assert.Equal(covers, ListenAddressClassifier.IsReachableAt(bound, new Uri(local)));

    [Theory]
    [InlineData("http://127.0.0.1:5001")]
    [InlineData("http://127.9.9.9:5001")]
    [InlineData("http://localhost:5001")]
    [InlineData("http://[::1]:5001")]
    [InlineData("http://[::ffff:127.0.0.1]:5001")]
    [InlineData("https://LOCALHOST:5001/")]
    [InlineData("http://unix:/tmp/catga.sock")]
    public void An_address_that_only_this_machine_reaches_needs_no_secret(string bound) =>
        Assert.False(ListenAddressClassifier.NeedsSecret(bound, hasMutualTls: false));

    [Theory]
    [InlineData("http://0.0.0.0:5001")]
    [InlineData("http://[::]:5001")]
    [InlineData("http://*:5001")]
    [InlineData("http://+:5001")]
    [InlineData("http://10.0.0.7:5001")]
    [InlineData("http://127.0.0.1.example:5001")]
    [InlineData("http://localhost.example:5001")]
    [InlineData("https://[2001:db8::1]:443")]
    [InlineData("nonsense")]
    public void An_address_that_other_machines_reach_needs_a_secret(string bound) =>
        Assert.True(ListenAddressClassifier.NeedsSecret(bound, hasMutualTls: false));

    [Theory]
    [InlineData("https://0.0.0.0:5001", false)]
    [InlineData("http://0.0.0.0:5002", true)]
    public void Mutual_TLS_replaces_the_secret_on_https_only(string bound, bool needsSecret) =>
        Assert.Equal(needsSecret, ListenAddressClassifier.NeedsSecret(bound, hasMutualTls: true));

    private static WebApplication Build(string endpoint, string? secret, Action<WebApplicationBuilder> configure)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Services.UseInMemoryConfigurationStorage().JoinCluster(endpoint, []);
        builder.Services.AddCatgaCluster(settings => settings.Secret = secret);
        builder.Services.AddSingleton<CallLog>().AddSingleton<Parking>().AddCatga();
        configure(builder);
        return builder.Build();
    }
}
