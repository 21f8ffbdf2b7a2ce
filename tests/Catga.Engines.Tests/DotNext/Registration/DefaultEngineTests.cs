using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.DotNext;
using Catga.Cluster.Engines;
using Catga.Store;
using Catga.Testing;
using Catga.TestKit.Network;
using Catga.TestKit.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using NSubstitute;

namespace Catga.Engines.Tests.DotNext.Registration;

/// <summary>This project references the package for DotNext.</summary>
public sealed class DefaultEngineTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("catga-default-engine-").FullName;
    private readonly string _address = $"http://127.0.0.1:{FreePorts.Choose(1)[0]}";

    public void Dispose() => TemporaryFolder.Delete(_root);

    [Theory]
    [InlineData("storage cluster", nameof(DotNextEngine))]
    [InlineData("cluster storage", nameof(DotNextEngine))]
    [InlineData("storage cluster dotnext", nameof(DotNextEngine))]
    [InlineData("cluster", nameof(EmbeddedRaft))]
    [InlineData("storage cluster store", nameof(EmbeddedRaft))]
    [InlineData("store storage cluster", nameof(EmbeddedRaft))]
    public async Task The_calls_of_the_guide_choose_DotNext_unless_the_store_needs_embedded_Raft(string calls, string engine)
    {
        await using WebApplication node = Build(calls);

        await RunAsync(node);

        Assert.Equal(engine, node.Services.GetRequiredService<IClusterEngine>().GetType().Name);
    }

    [Fact]
    public async Task The_guide_does_not_silently_leave_the_data_of_embedded_Raft()
    {
        await using (WebApplication former = Build("cluster"))
            await RunAsync(former);

        Exception refusal = await Assert.ThrowsAsync<OptionsValidationException>(() => RunAsync(Build("storage cluster")));

        Assert.Contains("To keep embedded Raft, remove that call", refusal.Message);
    }

    [Theory]
    [InlineData("dotnext cluster fake")]
    [InlineData("storage cluster fake")]
    [InlineData("cluster store test-server")]
    public async Task A_test_host_does_not_touch_the_data_of_the_service(string calls)
    {
        await using WebApplication node = Build(calls);

        await RunAsync(node);

        Assert.Empty(Directory.GetFileSystemEntries(_root));
    }

    // WebApplicationFactory does this to a program that calls Run.
    [Fact]
    public async Task A_host_that_is_stopped_twice_at_once_can_be_disposed_after_either_call()
    {
        WebApplication node = Build("dotnext cluster");
        await node.StartAsync(TestContext.Current.CancellationToken);
        await node.Services.GetRequiredService<IClusterCoordinator>().WaitForLeadershipAsync(TestKit.Waiting.Deadline.Token);
        Task[] stops = [node.StopAsync(TestContext.Current.CancellationToken), node.StopAsync(TestContext.Current.CancellationToken)];

        await Task.WhenAny(stops);
        await node.DisposeAsync();

        Assert.Null(await Record.ExceptionAsync(() => Task.WhenAll(stops)));
    }

    [Fact]
    public async Task A_host_refuses_a_mock_of_the_coordinator_and_names_the_alternative()
    {
        await using WebApplication node = Build("cluster mock");

        Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => node.StartAsync(TestContext.Current.CancellationToken));

        Assert.Contains("AddFakeEngine", refusal.Message);
    }

    private static async Task RunAsync(WebApplication node)
    {
        await node.StartAsync(TestContext.Current.CancellationToken);
        await node.Services.GetRequiredService<IClusterCoordinator>().WaitForLeadershipAsync(TestKit.Waiting.Deadline.Token);
        await node.StopAsync(TestContext.Current.CancellationToken);
    }

    private WebApplication Build(string calls)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(new WebApplicationOptions
        {
            Args = [$"urls={_address}", "Cluster:PersistentStatePath=./raft-state", "hostBuilder:reloadConfigOnChange=false"],
            ContentRootPath = _root,
        });
        builder.Logging.ClearProviders();
        IServiceCollection services = builder.Services.JoinCluster(_address, [_address]);
        FakeEngine fake = new();
        fake.BecomeLeader();
        foreach (string call in calls.Split(' '))
        {
            _ = call switch
            {
                "storage" => services.UseInMemoryConfigurationStorage(),
                "cluster" => services.AddCatgaCluster(),
                "dotnext" => services.AddDotNextEngine(),
                "store" => services.AddReplicatedStore(),
                "fake" => services.AddFakeEngine(fake),
                "mock" => services.AddSingleton(Substitute.For<IClusterCoordinator>()),
                _ => (object)builder.WebHost.UseTestServer(),
            };
        }

        return builder.Build();
    }
}
