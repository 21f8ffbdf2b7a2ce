using Catga.Cluster.DependencyInjection;
using Catga.Jobs;
using Catga.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.Cluster.Tests.Testing;

/// <summary>The samples of docs/guides/testing.md.</summary>
public sealed class TestingGuideSampleTests
{
    [Fact]
    public async Task Only_the_leader_closes_the_shop()
    {
        FakeEngine engine = new();
        await using ServiceProvider services =
            new ServiceCollection().AddShop().AddFakeEngine(engine).BuildServiceProvider();
        IMediator mediator = services.GetRequiredService<IMediator>();

        engine.BecomeLeader();
        CatgaResult<Unit> first = await mediator.SendAsync(new CloseShop());

        engine.LoseLeadership();
        CatgaResult<Unit> second = await mediator.SendAsync(new CloseShop());

        Assert.True(first.IsSuccess);
        Assert.Equal(ClusterErrorCodes.NotLeader, second.Error?.Code);
    }

    [Fact]
    public async Task A_customer_gets_a_receipt()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(services => services.AddShop());

        CatgaResult<int> orders = await cluster.Followers[0].SendAsync(new PlaceOrder("tea"));
        await cluster.Messages.WaitUntilIdleAsync();

        Assert.Equal(1, orders.Value);
        Assert.Equal("tea", Assert.Single(cluster.Messages.Read<OrderPlaced>()).Item);
        Assert.Equal(["Receipt for tea"], cluster.Leader.Services.GetRequiredService<Mailbox>().Mails);
    }

    [Fact]
    public async Task An_order_is_placed_once_although_the_leader_dies()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(services => services.AddShop());
        cluster.KillLeaderBeforeReplyTo<PlaceOrder>();

        CatgaResult<int> first = await cluster.Followers[0].SendAsync(new PlaceOrder("tea"));
        CatgaResult<int> second = await cluster.Followers[0].SendAsync(new PlaceOrder("coffee"));

        Assert.Equal((1, 2), (first.Value, second.Value));
        Assert.Equal("node2", cluster.Leader.Name);
    }

    [Fact]
    public async Task Another_node_reads_the_feed_of_a_killed_one()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(
            services => services.AddShop().AddSingletonTasks<FeedReader>(keys: ["nyse", "lse", "tse"]));
        IReadOnlyDictionary<string, TestNode> before = await cluster.SpreadKeysAsync<FeedReader>();

        cluster.Kill(before["nyse"]);
        IReadOnlyDictionary<string, TestNode> after = await cluster.SpreadKeysAsync<FeedReader>();

        Assert.True(after["nyse"].IsRunning);
        Assert.Same(before["lse"], after["lse"]);
    }

    [Fact]
    public async Task The_next_leader_writes_the_report()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(services => services.AddShop());
        cluster.Kill(cluster.Leader);
        Mailbox mailbox = cluster.Leader.Services.GetRequiredService<Mailbox>();

        await cluster.RunUntilAsync(() => mailbox.Mails.Count == 2, step: TimeSpan.FromHours(1));

        Assert.Equal(["Report", "Report"], mailbox.Mails);
    }

    [Fact]
    public async Task The_day_is_closed_at_three_in_the_morning()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(services => services.AddShop().AddJobs());

        JobRun run = await cluster.RunNextJobAsync();

        Assert.Equal((3, JobRunState.Succeeded), (run.DueAt.Hour, run.State));
        Assert.Equal(["Day closed"], cluster.Leader.Services.GetRequiredService<Mailbox>().Mails);
    }
}
