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

    [Fact]
    public async Task A_node_whose_address_has_changed_is_refused_until_its_folder_is_renamed()
    {
        await using ManuallyStartedTestCluster nodes = new();
        WebApplication first = await nodes.StartAsync(0, members: 0, static builder =>
        {
            builder.Configuration["Cluster:LocalNodeEndpoint"] = null;
            Register(builder);
        });
        long term = ManuallyStartedTestCluster.CoordinatorOf(await nodes.WaitForLeaderAsync()).Status.Term;
        await nodes.StopAsync(first);
        string renamed = $"dotnext-127.0.0.1-{new Uri(nodes.Endpoints[0]).Port}";

        Assert.Contains($"Rename that folder to '{renamed}'", await RefuseAsync(nodes, 0, Register));

        Directory.Move(Path.Combine(nodes.Folder, "dotnext-localhost"), Path.Combine(nodes.Folder, renamed));
        File.Delete(Path.Combine(nodes.Folder, renamed, "members"));
        IClusterCoordinator moved = ManuallyStartedTestCluster.CoordinatorOf(await nodes.StartAsync(0, members: 0, Register));
        await moved.WaitForLeadershipAsync(TestContext.Current.CancellationToken).InTimeAsync();
        Assert.InRange(moved.Status.Term, term + 1, long.MaxValue);
    }

    [Fact]
    public async Task A_joining_node_that_lists_no_other_member_is_refused()
    {
        await using ManuallyStartedTestCluster nodes = new();

        string refusal = await RefuseAsync(nodes, 0, static builder =>
        {
            builder.Configuration["Cluster:JoinsExisting"] = "true";
            Register(builder);
        });

        Assert.Contains("CATGA7941", refusal);
    }

    [Theory]
    [InlineData("Cluster:Standby")]
    [InlineData("Cluster:Observer")]
    public async Task An_existing_cluster_that_would_let_a_node_lead_against_its_settings_is_refused(string setting)
    {
        await using ManuallyStartedTestCluster nodes = new();

        string refusal = await RefuseAsync(nodes, 0, builder => Configure(builder, isStandby: false));
        await nodes.StartAsync(1, members: 0, builder => Configure(builder, isStandby: true));

        Assert.Contains($"CATGA7944: The engine does not support {setting}. This node could lead", refusal);

        void Configure(WebApplicationBuilder builder, bool isStandby)
        {
            builder.Configuration[setting] = "true";
            builder.Configuration["publicEndPoint"] = builder.Configuration["urls"];
            builder.Configuration["standby"] = $"{isStandby}";
            JoinAsDotNextDoes(builder).UseDotNextCluster();
        }
    }

    [Fact]
    public async Task A_DotNext_cluster_that_Catga_does_not_use_is_refused()
    {
        await using ManuallyStartedTestCluster nodes = new();

        string refusal = await RefuseAsync(nodes, 0, builder =>
        {
            builder.Configuration["Cluster:LocalNodeEndpoint"] = null;
            builder.Configuration["publicEndPoint"] = nodes.Endpoints[0];
            JoinAsDotNextDoes(builder);
        });

        Assert.Contains("CATGA7943", refusal);
        Assert.Contains("UseDotNextCluster()", refusal);
    }

    [Theory]
    [InlineData(ElectionEngineKind.Raft, "")]
    [InlineData(ElectionEngineKind.DotNext, "")]
    [InlineData(ElectionEngineKind.DotNext, "node:")]
    [InlineData(ElectionEngineKind.ExistingDotNext, "")]
    public async Task A_member_list_that_nothing_reads_is_refused(ElectionEngineKind engine, string section)
    {
        await using ManuallyStartedTestCluster nodes = new();

        string refusal = await RefuseAsync(nodes, 1, builder => ListMembers(builder, nodes, engine, section));

        Assert.Contains("CATGA7943", refusal);
        Assert.Contains($"'{section}members'", refusal);
    }

    [Fact]
    public async Task The_first_listed_node_of_an_existing_cluster_can_start_alone()
    {
        await using ManuallyStartedTestCluster nodes = new();

        await nodes.StartAsync(0, members: 0, builder => ListMembers(builder, nodes, ElectionEngineKind.ExistingDotNext, ""));

        await nodes.WaitForLeaderAsync();
    }

    [Theory]
    [InlineData("Members:0", "Members:1")]
    [InlineData("PublicEndpoint", "Shop:PublicEndpoint")]
    public async Task An_application_s_own_settings_can_have_the_names_of_DotNext_s(string first, string second)
    {
        await using ManuallyStartedTestCluster nodes = new();

        await nodes.StartAsync(0, members: 0, builder =>
        {
            (builder.Configuration[first], builder.Configuration[second]) = (nodes.Endpoints[1], nodes.Endpoints[2]);
            builder.Services.AddCatgaCluster();
        });

        await nodes.WaitForLeaderAsync();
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

    private static void Register(WebApplicationBuilder builder) => builder.Services.AddDotNextEngine().AddCatgaCluster();

    private static async Task<string> RefuseAsync(ManuallyStartedTestCluster nodes, int number, Action<WebApplicationBuilder> configure) =>
        (await Assert.ThrowsAsync<InvalidOperationException>(() => nodes.StartAsync(number, members: 0, configure))).Message;

    private static void ListMembers(WebApplicationBuilder builder, ManuallyStartedTestCluster nodes, ElectionEngineKind engine, string section)
    {
        builder.Configuration[$"{section}publicEndPoint"] = builder.Configuration["urls"];
        foreach ((int index, string member) in nodes.Endpoints.Index())
            builder.Configuration[$"{section}members:{index}"] = member;
        if (engine is ElectionEngineKind.ExistingDotNext)
            JoinAsDotNextDoes(builder).UseDotNextCluster();
        else
            (engine is ElectionEngineKind.DotNext ? builder.Services.AddDotNextEngine() : builder.Services).AddCatgaCluster();
    }

    private static IServiceCollection JoinAsDotNextDoes(WebApplicationBuilder builder)
    {
        builder.Services.UseConsensusOnlyLog().UseInMemoryConfigurationStorage();
        builder.JoinCluster();
        return builder.Services.AddCatgaCluster();
    }
}
