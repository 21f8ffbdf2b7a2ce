using Catga.Cluster.DependencyInjection;
using Catga.Outbox;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Cluster.Tests.Configuration;

/// <summary>A singleton task of the application reads the outbox itself.</summary>
public sealed class SingletonTaskOutboxRegistrationTests
{
    [Theory]
    [InlineData("Production")]
    [InlineData("Development")]
    public async Task Without_an_outbox_the_startup_error_names_the_missing_calls(string environment)
    {
        await using WebApplication node = Build(environment, _ => { });

        Exception failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => node.StartAsync(TestContext.Current.CancellationToken));

        Assert.Contains("OwnProcessor needs an IOutboxStore", failure.Message);
        Assert.Contains("AddReplicatedStore()", failure.Message);
    }

    [Fact]
    public async Task The_outbox_can_be_registered_after_the_task()
    {
        await using WebApplication node = Build(Environments.Production, services => services.AddInMemoryOutbox());

        Assert.Single(node.Services.GetServices<IHostedService>().OfType<OwnProcessor>());
    }

    private static WebApplication Build(string environment, Action<IServiceCollection> register)
    {
        WebApplicationBuilder builder =
            WebApplication.CreateBuilder(new WebApplicationOptions { EnvironmentName = environment });
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        register(builder.Services.AddCatgaCluster().AddSingletonTask<OwnProcessor>().AddSingletonTask<OwnProcessor>());
        return builder.Build();
    }

    internal sealed class OwnProcessor(IClusterCoordinator coordinator, IOutboxStore store, ILogger<OwnProcessor> logger)
        : SingletonTaskRunner(coordinator, logger)
    {
        protected override string TaskName => "own processor";

        protected override async Task ExecuteLeaderTaskAsync(CancellationToken cancellationToken) =>
            await store.GetPendingAsync(1, cancellationToken);
    }
}
