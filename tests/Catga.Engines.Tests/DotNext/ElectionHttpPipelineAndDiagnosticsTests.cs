using System.Net;
using Catga.Cluster.Database;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.DotNext;
using Catga.Engines.Tests.Harness;
using Catga.Engines.Tests.Hosts;
using Catga.Raft.Hosting;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Http.Resilience;
using Polly.CircuitBreaker;

namespace Catga.Engines.Tests.DotNext;

/// <summary>The HTTP clients with which engines elect the leader, beside the application's settings for HTTP.</summary>
[Trait("Kind", "Elections")]
public sealed class ElectionHttpPipelineAndDiagnosticsTests(EngineServersFixture servers)
{
    private const string DotNextClient = "raftClient";

    [Theory]
    [InlineData(ElectionEngineKind.DotNext)]
    [InlineData(ElectionEngineKind.Etcd)]
    public async Task Nodes_elect_a_leader_while_the_circuit_breaker_of_all_clients_is_open(ElectionEngineKind engine)
    {
        CircuitBreakerManualControl breaker = new(isIsolated: true);
        await using ShopTestCluster shop = await ShopTestCluster.StartAsync(servers, engine, 2, configure: (_, builder) =>
            builder.Services.ConfigureHttpClientDefaults(
                client => client.AddStandardResilienceHandler(options => options.CircuitBreaker.ManualControl = breaker)));

        (ShopNode leader, _) = await shop.ElectAsync();

        using HttpClient other = leader.Application.Services.GetRequiredService<IHttpClientFactory>().CreateClient("partner");
        await Assert.ThrowsAsync<IsolatedCircuitException>(
            () => other.GetAsync(new Uri(leader.Endpoint), TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData(DotNextClient, true)]
    [InlineData(DotNextClient, false)]
    [InlineData("CatgaEtcd", true)]
    public async Task A_client_keeps_default_handlers_and_its_own_resilience_handler(string name, bool isApplicationFirst)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Configuration["Cluster:LocalNodeEndpoint"] = "http://127.0.0.1:5000";
        builder.Configuration["Cluster:Secret"] = "a secret of many letters";
        Action[] steps = [ConfigureClients, RegisterEngine];
        foreach (Action step in isApplicationFirst ? steps : steps.Reverse())
            step();
        await using WebApplication node = builder.Build();

        List<Type> handlers = [];
        HttpMessageHandler? handler = node.Services.GetRequiredService<IHttpMessageHandlerFactory>().CreateHandler(name);
        for (; handler is not null; handler = (handler as DelegatingHandler)?.InnerHandler)
            handlers.Add(handler.GetType());

        Assert.Equal(
            [typeof(Interceptor), typeof(ResilienceHandler)],
            handlers.Where(type => type == typeof(Interceptor) || type == typeof(ResilienceHandler)));

        void ConfigureClients()
        {
            builder.Services.AddHttpClient(name).AddResilienceHandler("own", static _ => { });
            builder.Services.ConfigureHttpClientDefaults(client =>
            {
                client.AddStandardResilienceHandler();
                client.AddHttpMessageHandler(static () => new Interceptor(static () => null));
            });
        }

        void RegisterEngine() => (name == DotNextClient
            ? builder.Services.AddDotNextEngine()
            : builder.Services.AddEtcdEngine("http://127.0.0.1:2379", "shop")).AddCatgaCluster();
    }

    [Fact]
    public async Task Elections_resume_after_a_handler_of_the_application_has_thrown()
    {
        await using ManuallyStartedTestCluster nodes = new();
        TaskCompletionSource repaired = new();
        Action<WebApplicationBuilder> register =
            Intercept(() => repaired.Task.IsCompleted ? null : throw new InvalidOperationException("No token."));
        await Task.WhenAll(nodes.StartAsync(0, members: 2, register), nodes.StartAsync(1, members: 2, register));
        foreach (string endpoint in nodes.Endpoints[..2])
            await nodes.WaitForLogAsync($"{new Uri(endpoint).Authority} fail. A handler of its HTTP client throws InvalidOperationException");

        repaired.SetResult();

        await nodes.WaitForLeaderAsync();
    }

    [Fact]
    public async Task A_node_whose_elections_have_stopped_stops_its_host()
    {
        await using ManuallyStartedTestCluster nodes = new();

        // A web page at the address of a member makes DotNext stop.
        WebApplication node = await nodes.StartAsync(0, members: 2, Intercept(
            static () => new HttpResponseMessage(HttpStatusCode.OK) { Content = new StringContent("<html>") }));

        await Poll.UntilAsync("the host stops", () => node.Lifetime.ApplicationStopping.IsCancellationRequested);
        Assert.Contains(nodes.Log.Lines, line => line.Contains("DotNext has stopped"));
    }

    [Fact]
    public async Task An_untrusted_certificate_is_named_in_the_log_and_in_the_health_check()
    {
        await using ShopTestCluster shop = await ShopTestCluster.StartAsync(
            servers, ElectionEngineKind.DotNext, 2, new ShopHostConfigurator(HostFeatures.Tls), static (_, builder) =>
                builder.Services.Configure<RaftHostOptions>(static host => host.Tls.ValidateServer = null));

        await WaitForHealthAsync(shop.Nodes[0].Application, "The TLS handshake fails");

        Assert.Contains(shop.Nodes[0].Warnings, line => line.Contains("certificate") && line.Contains("RaftHostOptions.Tls"));
    }

    [Fact]
    public async Task A_different_secret_is_named_in_the_health_check()
    {
        await using ShopTestCluster shop = await ShopTestCluster.StartAsync(servers, ElectionEngineKind.DotNext, 2, configure:
            static (number, builder) => builder.Configuration["Cluster:Secret"] = $"the secret of node {number}");

        await WaitForHealthAsync(shop.Nodes[0].Application, "Check Cluster:Secret");
    }

    [Fact]
    public async Task A_member_whose_own_middleware_responds_is_not_reported_as_missing()
    {
        await using ManuallyStartedTestCluster nodes = new();

        WebApplication node = await nodes.StartAsync(
            0, members: 2, Intercept(static () => new HttpResponseMessage(HttpStatusCode.BadRequest)));

        await WaitForHealthAsync(node, "The response has status 400");
    }

    [Fact]
    public async Task The_first_node_of_a_new_cluster_asks_for_a_majority()
    {
        await using ManuallyStartedTestCluster nodes = new();

        WebApplication node = await nodes.StartAsync(0, members: 3, Intercept(static () => null));

        await WaitForHealthAsync(node, "A leader needs a majority");
    }

    private static Action<WebApplicationBuilder> Intercept(Func<HttpResponseMessage?> respond) => builder =>
    {
        builder.Services.AddDotNextEngine().AddCatgaCluster().AddHealthChecks().AddClusterHealthCheck();
        builder.Services.AddHttpClient(DotNextClient).AddHttpMessageHandler(() => new Interceptor(respond));
    };

    private static Task WaitForHealthAsync(WebApplication node, string text) => Poll.UntilAsync(
        $"the health check says '{text}'",
        async () => (await node.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries["cluster"]
            is { Status: HealthStatus.Unhealthy, Description: { } description } && description.Contains(text));

    private sealed class Interceptor(Func<HttpResponseMessage?> respond) : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken) =>
            respond() ?? await base.SendAsync(request, cancellationToken);
    }
}
