using Catga.Cluster.DependencyInjection;
using Catga.Cluster.Tests.Analyzers;
using Catga.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Catga.Cluster.Tests.Owners;

public sealed class KeyOwnerConfigurationErrorTests
{
    [Theory]
    [InlineData("string Id", "Id", null)]
    [InlineData("Guid? Id", "Id", null)]
    [InlineData("long Id", "Id", null)]
    [InlineData("DayOfWeek Id", "Id", null)]
    [InlineData("string Id", "Tenant", null)]
    [InlineData("string Id", "id", "'Ping' has no public property 'id'")]
    [InlineData("string Id", "Hidden", "'Ping' has no public property 'Hidden'")]
    [InlineData("decimal Id", "Id", "'Ping.Id' is a 'decimal', but a key must be")]
    public async Task The_build_checks_the_key(string parameter, string member, string? expected)
    {
        string[] said = await ClusterAnalyzerRunner.SayAboutAsync($$"""
            public abstract record OfTenant { public string Tenant => "t"; }
            public sealed record Ping({{parameter}}) : OfTenant, IQuery<int> { internal string Hidden => ""; }

            [ForwardToOwner<object>("{{member}}")]
            public sealed class PingHandler : IRequestHandler<Ping, int>
            {
                public ValueTask<CatgaResult<int>> HandleAsync(Ping request, CancellationToken token) => new(1);
            }
            """);

        if (expected is null)
            Assert.Empty(said);
        else
            Assert.StartsWith($"CATGA106: [ForwardToOwner] on 'PingHandler' is not valid: {expected}", Assert.Single(said));
    }

    [Fact]
    public async Task The_build_refuses_the_attribute_on_another_class() => Assert.EndsWith(
        "the class handles no command or query",
        Assert.Single(await ClusterAnalyzerRunner.SayAboutAsync("""[ForwardToOwner<object>("Id")] public sealed record Ping(string Id);""")));

    [Fact]
    public Task Startup_reports_a_type_that_is_not_registered() => AssertRefusedAsync(
        services => services.AddRequestHandler<ReadMeter, string, UnknownOwner>(), "call AddKeyClaims<Uri>()");

    [Fact]
    public Task Startup_reports_a_task_that_is_not_registered() => AssertRefusedAsync(
        services => services.AddRequestHandler<ReadMeter, string, UnknownTask>(), "does not call AddSingletonTasks<Reader>()");

    [Fact]
    public async Task A_node_without_the_task_finds_it_by_the_name_in_the_attribute()
    {
        int started = 0;
        await using TestCluster cluster = await TestCluster.StartAsync(
            services => (started++ == 0 ? services : services.AddSingletonTasks<Meter>(["north"], "Renamed"))
                .AddRequestHandler<ReadMeter, string, NamedTask>().AddOwnerBehavior<ReadMeter>(),
            cancellationToken: TestContext.Current.CancellationToken);
        TestNode owner = (await cluster.SpreadKeysAsync<Meter>())["north"];

        CatgaResult<string> place = await cluster.Nodes[0].SendAsync(new ReadMeter("north"), TestContext.Current.CancellationToken);

        Assert.Equal($"north on {owner.Name}", place.Value);
    }

    [Fact]
    public Task Startup_reports_a_transaction_in_the_replicated_store() => AssertRefusedAsync(
        services => services.AddPipelineBehavior<Unlock, string, TransactionalBehavior<Unlock, string>>(BehaviorOrder.Transaction),
        "UnlockHandler has [ForwardToOwner], but only the leader can write to the replicated store.",
        "remove [Transactional] from it.");

    [Fact]
    public Task Startup_reports_a_task_with_several_names() => AssertRefusedAsync(
        services => services.AddSingletonTasks<Meter>(["west"], "Spare"), "several names: Meter, Spare. Set TaskName");

    [Fact]
    public Task Startup_reports_attributes_and_services_that_conflict_with_the_owner() => AssertRefusedAsync(
        services => services.AddRequestHandler<ReadMeter, string, Contradicting>(),
        "also [ForwardToLeader] or [LeaderOnly]",
        "it injects IOwnedKey<Charger>. Use IOwnedKey<Meter>.");

    [Fact]
    public async Task Startup_reports_a_handler_that_is_registered_without_the_behavior()
    {
        Exception failure = await Assert.ThrowsAnyAsync<Exception>(() => TestCluster.StartAsync(
            services => services.AddKeyClaims<Charger>().AddRequestHandler<Unlock, string, UnlockHandler>(),
            nodes: 1,
            TestContext.Current.CancellationToken));

        Assert.Contains("UnlockHandler has [ForwardToOwner], but the pipeline of Unlock has no ForwardToOwnerBehavior", failure.Message);
    }

    [Fact]
    public async Task Claims_without_a_cluster_fail_startup()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddKeyClaims<Charger>();
        using IHost host = builder.Build();

        Exception failure = await Assert.ThrowsAnyAsync<Exception>(() => host.StartAsync(TestContext.Current.CancellationToken));

        Assert.Contains("AddKeyClaims() needs a cluster. Call AddCatgaCluster()", failure.Message);
    }

    [Fact]
    public async Task An_owner_without_the_attribute_refuses_the_command()
    {
        int started = 0;
        Charger charger = new("a");
        await using TestCluster cluster = await TestCluster.StartAsync(
            services => _ = started++ == 0
                ? services.AddKeyClaims<Charger>().AddRequestHandler<Unlock, string, UnlockHandler>().AddOwnerBehavior<Unlock>()
                : services.AddKeyClaims<Charger>().AddSingleton(charger).AddRequestHandler<Unlock, string, UnlockAnywhere>(),
            cancellationToken: TestContext.Current.CancellationToken);
        await cluster.Nodes[1].ClaimAsync("a", charger);

        CatgaError? error = (await cluster.Nodes[0].SendAsync(new Unlock("a"), TestContext.Current.CancellationToken)).Error;

        Assert.Equal(ClusterErrorCodes.UnknownMessage, error?.Code);
        Assert.Contains("the owner runs a version of the application without it", error?.Message);
        Assert.Empty(charger.Users);
    }

    private static async Task AssertRefusedAsync(Action<IServiceCollection> configure, params string[] expected)
    {
        Exception failure = await Assert.ThrowsAnyAsync<Exception>(() => KeyOwnerTestCluster.StartAsync(nodes: 1, configure));

        Assert.All(expected, text => Assert.Contains(text, failure.Message));
    }

    [NotRegistered]
    private sealed class UnlockAnywhere(Charger charger, IMediator mediator) : IRequestHandler<Unlock, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(Unlock request, CancellationToken cancellationToken) =>
            new(charger.UnlockAsync(user: null, mediator, cancellationToken));
    }

    [NotRegistered]
    [ForwardToOwner<Uri>(nameof(ReadMeter.Site))]
    private sealed class UnknownOwner : IRequestHandler<ReadMeter, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(ReadMeter request, CancellationToken cancellationToken) => new("");
    }

    [NotRegistered]
    [ForwardToOwner<Testing.Reader>(nameof(ReadMeter.Site))]
    private sealed class UnknownTask : IRequestHandler<ReadMeter, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(ReadMeter request, CancellationToken cancellationToken) => new("");
    }

    [NotRegistered]
    [ForwardToOwner<Meter>(nameof(ReadMeter.Site), TaskName = "Renamed")]
    private sealed class NamedTask(IOwnedKey<Meter> meter) : IRequestHandler<ReadMeter, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(ReadMeter request, CancellationToken cancellationToken) => new(meter.State.Place!);
    }

    [NotRegistered]
    [LeaderOnly]
    [ForwardToOwner<Meter>(nameof(ReadMeter.Site))]
    private sealed class Contradicting(IOwnedKey<Charger> charger) : IRequestHandler<ReadMeter, string>
    {
        public ValueTask<CatgaResult<string>> HandleAsync(ReadMeter request, CancellationToken cancellationToken) => new(charger.Key);
    }
}
