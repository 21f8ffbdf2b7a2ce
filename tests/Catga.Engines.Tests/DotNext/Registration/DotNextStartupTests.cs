using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Cluster.DotNext;
using Catga.Engines.Tests.Harness;
using Catga.TestKit.Waiting;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Catga.Engines.Tests.DotNext.Registration;

[Trait("Kind", "Elections")]
public sealed class DotNextStartupTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_only_member_leads_and_its_fencing_tokens_rise_over_restarts(bool hasAddress)
    {
        await using ManuallyStartedTestCluster nodes = new();
        List<FencingToken> tokens = [];

        for (int start = 0; start < 2; start++)
        {
            WebApplication node = await nodes.StartAsync(0, members: 0, builder =>
            {
                if (!hasAddress)
                    builder.Configuration["Cluster:LocalNodeEndpoint"] = null;
                builder.Services.AddDotNextEngine().AddCatgaCluster();
            });
            await nodes.WaitForLeaderAsync();
            await using (DistributedLock? held =
                await DistributedLock.TryAcquireAsync(ManuallyStartedTestCluster.CoordinatorOf(node), "printer", Deadline.Default))
            {
                tokens.Add(held!.FencingToken);
            }

            await nodes.StopAsync(node);
        }

        Assert.True(tokens[0] < tokens[1], string.Join(", ", tokens));
        Assert.DoesNotContain(nodes.Log.Lines, line => line.Contains("CATGA794"));
    }

    [Fact]
    public async Task An_only_member_keeps_leading_although_no_heartbeat_is_as_fast_as_its_election_timeout()
    {
        await using ManuallyStartedTestCluster nodes = new();
        WebApplication node = await nodes.StartAsync(0, members: 0, static builder =>
        {
            builder.Configuration["Cluster:ElectionTimeout"] = "00:00:00.001";
            builder.Services.AddDotNextEngine().AddCatgaCluster();
        });
        IClusterCoordinator coordinator = ManuallyStartedTestCluster.CoordinatorOf(node);
        LeadershipTerm term = await coordinator.WaitForLeadershipAsync(TestContext.Current.CancellationToken).InTimeAsync();

        for (int round = 0; round < 200; round++)
            Assert.Same(term, await coordinator.ConfirmLeadershipAsync(TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("Cluster:Standby")]
    [InlineData("Cluster:Observer")]
    public async Task Without_the_opt_in_a_node_setting_only_causes_a_warning(string setting)
    {
        await using ManuallyStartedTestCluster nodes = new();

        await nodes.StartAsync(0, members: 1, builder =>
        {
            builder.Configuration[setting] = "true";
            builder.Services.AddDotNextEngine().AddCatgaCluster();
        });

        await nodes.WaitForLeaderAsync();
        Assert.Contains("applyNodeSettings: true", Assert.Single(nodes.Log.Lines, line => line.Contains("CATGA7944") && line.Contains(setting)));
    }

    [Fact]
    public async Task A_DotNext_cluster_that_Catga_does_not_use_causes_a_warning()
    {
        await using ManuallyStartedTestCluster nodes = new();

        await nodes.StartAsync(0, members: 0, builder =>
        {
            builder.Configuration["Cluster:LocalNodeEndpoint"] = null;
            builder.Configuration["publicEndPoint"] = nodes.Endpoints[0];
            JoinAsDotNextDoes(builder);
        });

        Assert.Single(nodes.Log.Lines, line => line.Contains("CATGA7943") && line.Contains("UseDotNextCluster()"));
    }

    [Theory]
    [InlineData(ElectionEngineKind.Raft, "")]
    [InlineData(ElectionEngineKind.DotNext, "")]
    [InlineData(ElectionEngineKind.DotNext, "node:")]
    [InlineData(ElectionEngineKind.ExistingDotNext, "")]
    public async Task A_member_list_that_nothing_reads_causes_a_warning(ElectionEngineKind engine, string section)
    {
        await using ManuallyStartedTestCluster nodes = new();

        await nodes.StartAsync(0, members: 0, builder =>
        {
            builder.Configuration[$"{section}publicEndPoint"] = nodes.Endpoints[0];
            foreach ((int index, string member) in nodes.Endpoints.Index())
                builder.Configuration[$"{section}members:{index}"] = member;
            if (engine is ElectionEngineKind.ExistingDotNext)
                JoinAsDotNextDoes(builder).UseDotNextCluster();
            else
                (engine is ElectionEngineKind.DotNext ? builder.Services.AddDotNextEngine() : builder.Services).AddCatgaCluster();
        });

        Assert.Single(nodes.Log.Lines, line => line.Contains("CATGA7943") && line.Contains($"'{section}members'"));
    }

    [Fact]
    public async Task An_application_s_own_list_of_members_causes_no_warning()
    {
        await using ManuallyStartedTestCluster nodes = new();

        await nodes.StartAsync(0, members: 0, static builder =>
        {
            (builder.Configuration["Members:0"], builder.Configuration["Members:1"]) = ("Ada", "Grace");
            builder.Services.AddCatgaCluster();
        });

        Assert.DoesNotContain(nodes.Log.Lines, line => line.Contains("CATGA7943"));
    }

    [Fact]
    public async Task Startup_names_the_missing_call_if_there_is_no_DotNext_cluster()
    {
        await using ManuallyStartedTestCluster nodes = new();

        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => nodes.StartAsync(0, members: 0, static builder => builder.Services.UseDotNextCluster().AddCatgaCluster()));

        Assert.Contains("found no DotNext cluster", refusal.Message);
    }

    [Fact]
    public async Task Startup_names_the_missing_address_of_an_existing_cluster()
    {
        await using ManuallyStartedTestCluster nodes = new();

        OptionsValidationException refusal = await Assert.ThrowsAsync<OptionsValidationException>(
            () => nodes.StartAsync(0, members: 0, static builder => JoinAsDotNextDoes(builder).UseDotNextCluster()));

        Assert.Contains("publicEndPoint is missing", refusal.Message);
    }

    private static IServiceCollection JoinAsDotNextDoes(WebApplicationBuilder builder)
    {
        builder.Services.UseConsensusOnlyLog().UseInMemoryConfigurationStorage();
        builder.JoinCluster();
        return builder.Services.AddCatgaCluster();
    }
}
