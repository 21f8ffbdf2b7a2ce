using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Tests.Fakes;
using Catga.Store;
using Catga.TestKit.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.Cluster.Tests.Configuration;

/// <summary>If a registration call is missing, startup fails with an error that names the call.</summary>
public sealed class MissingRegistrationTests
{
    [Fact]
    public Task A_handler_that_runs_on_the_leader_needs_AddCatgaCluster() => StartNamesAsync(
        "AddCatgaCluster()",
        services => services
            .AddRequestHandler<Greet, string, GreetHandler>()
            .AddForwardToLeaderBehavior<Greet, string>());

    [Fact]
    public Task The_replicated_store_needs_AddCatgaCluster() =>
        StartNamesAsync("AddCatgaCluster()", services => services.AddReplicatedStore());

    [Fact]
    public Task A_singleton_task_needs_AddCatgaCluster() =>
        StartNamesAsync("AddCatgaCluster()", services => services.AddInMemoryOutbox().AddOutboxProcessor());

    [Fact]
    public async Task The_cluster_can_be_registered_after_the_parts_that_need_it()
    {
        string folder = Directory.CreateTempSubdirectory("catga-order-").FullName;
        using IHost host = Build(Environments.Development, services => services
            .AddReplicatedStore().AddOutboxProcessor().AddCatgaCluster(node => node.PersistentStatePath = folder));

        await host.StartAsync(TestContext.Current.CancellationToken);

        Assert.Equal("localhost", host.Services.GetRequiredService<IClusterCoordinator>().NodeId);
        await host.StopAsync(TestContext.Current.CancellationToken);
        TemporaryFolder.Delete(folder);
    }

    [Fact]
    public Task A_handler_that_reads_the_store_needs_AddReplicatedStore() => StartNamesAsync(
        "AddReplicatedStore()",
        services => services
            .AddRequestHandler<Greet, string, GreetHandler>()
            .AddPipelineBehavior<Greet, string, LinearizableReadBehavior<Greet, string>>()
            .AddCatgaCluster());

    [Fact]
    public async Task A_member_without_a_web_server_gets_an_error_that_the_cluster_needs_one()
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder(
            ["--environment=Development", "--Cluster:LocalNodeEndpoint=http://localhost:5001", "--Cluster:Members:0=http://localhost:5002"]);
        builder.Services.AddCatgaCluster();
        using IHost host = builder.Build();

        Exception failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => host.StartAsync(TestContext.Current.CancellationToken));

        Assert.Contains("WebApplication.CreateBuilder()", failure.Message);
    }

    [Fact]
    public async Task Outside_of_Development_only_the_request_fails()
    {
        using IHost host = Build(Environments.Production, services => services
            .AddRequestHandler<Greet, string, GreetHandler>()
            .AddForwardToLeaderBehavior<Greet, string>());
        await host.StartAsync(TestContext.Current.CancellationToken);

        Exception failure = await Assert.ThrowsAsync<InvalidOperationException>(
            async () => await host.Services.GetRequiredService<IMediator>()
                .SendAsync(new Greet("Ada"), TestContext.Current.CancellationToken));

        Assert.Contains("AddCatgaCluster()", failure.Message);
        await host.StopAsync(TestContext.Current.CancellationToken);
    }

    private static async Task StartNamesAsync(string call, Action<IServiceCollection> register)
    {
        using IHost host = Build(Environments.Development, register);

        Exception failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => host.StartAsync(TestContext.Current.CancellationToken));

        Assert.Contains(call, failure.Message);
    }

    private static IHost Build(string environment, Action<IServiceCollection> register)
    {
        WebApplicationBuilder builder =
            WebApplication.CreateBuilder(new WebApplicationOptions { EnvironmentName = environment });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        register(builder.Services);
        return builder.Build();
    }
}
