using System.Text.Json.Nodes;
using Catga.Dashboard;
using Catga.EntityFrameworkCore;
using Catga.Jobs;
using Catga.RabbitMQ;
using Catga.Service.Tests.Shop;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;

namespace Catga.Service.Tests.SingleCalls;

public sealed class UnsavedChangesAndIncompleteSetupTests(TestDatabaseFixture databases)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_command_without_a_transaction_cannot_publish_events_while_it_has_unsaved_changes()
    {
        await using TestService service = await WithOutbox().StartAsync();

        InvalidOperationException refusal =
            await Assert.ThrowsAsync<InvalidOperationException>(() => service.SendAsync(Work.That(AddOrderAndEvent)));

        Assert.Contains("[Transactional]", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(await service.Services.Get<IOutboxStore>().GetPendingAsync(1, TestToken));
    }

    [Fact]
    public async Task A_command_without_a_transaction_fails_if_it_does_not_save_its_changes()
    {
        await using TestService service = await WithOutbox().StartAsync();

        InvalidOperationException refusal =
            await Assert.ThrowsAsync<InvalidOperationException>(() => service.SendAsync(Work.That(AddOrder)));

        Assert.Contains("did not save its changes in ShopContext. Add [Transactional]", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_sender_of_a_command_can_save_its_changes_in_its_own_transaction()
    {
        await using TestService service = await WithOutbox().StartAsync();

        await service.InScopeAsync(async services =>
        {
            await using var transaction = await services.Get<ShopContext>().Database.BeginTransactionAsync(TestToken);
            (await services.Get<ISender>().SendAsync(Work.That(AddOrder), TestToken)).GetValueOrThrow();
            int saved = await services.Get<ShopContext>().SaveChangesAsync(TestToken);
            await transaction.CommitAsync(TestToken);
            return saved;
        });

        Assert.Equal((1, ""), (await service.CountOrdersAsync(), service.Warnings));
    }

    [Theory]
    [InlineData("Production")]
    [InlineData("Development")]
    public async Task Startup_warns_about_missing_calls_that_attributes_require(string environment)
    {
        await using TestService service = await new TestService($"environment={environment}")
        {
            Register = static services => services
                .AddRequestHandler<CloseDay, Unit, CloseDayHandler>()
                .AddRequestHandler<Pay, Unit, PayHandler>(),
        }.StartAsync();

        Assert.Contains("uses [Schedule], but the application does not call AddJobs()", service.Warnings, StringComparison.Ordinal);
        Assert.Contains("no bus delivers them: Pay. Call AddRabbitMq()", service.Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Event_handlers_that_receive_nothing_from_the_broker_stop_startup()
    {
        await using TestService service = new()
        {
            Register = services => services.AddDbContext<ShopContext>(databases.Create()).AddShop()
                .AddCatgaEntityFramework<ShopContext>().AddOutboxRelay().AddJobs()
                .AddRabbitMq(bus => bus.Broker = new($"amqp://localhost:{FreePorts.Choose(1)[0]}")),
        };

        Assert.Contains("do not receive them: OrderPlaced. Add [FromBus]", await service.FailToStartAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_dashboard_works_without_a_cluster_and_reports_if_it_cannot_read_the_jobs(bool hasTable)
    {
        await using TestService service = await new TestService("environment=Development")
        {
            Register = services => services.AddDbContext<ShopContext>(databases.Create()).AddShop()
                .AddPipelineBehavior<PlaceOrder, Guid, Inbox.InboxBehavior<PlaceOrder, Guid>>(BehaviorOrder.Inbox)
                .AddCatgaEntityFramework<ShopContext>().AddOutboxRelay().AddJobs(),
            Map = static app => app.MapCatgaDashboard(),
        }.StartAsync();
        if (!hasTable)
            await service.InScopeAsync(static services => services.Get<ShopContext>().Database.ExecuteSqlRawAsync("DROP TABLE CatgaJobs", TestToken));

        using StreamReader events = new(await service.Http.GetStreamAsync("/catga/dashboard/events", TestToken));
        JsonNode snapshot = await Poll.UntilAsync("a snapshot with the jobs", async () =>
            await events.ReadLineAsync(TestToken) is { Length: > 0 } line && JsonNode.Parse(line["data: ".Length..]) is { } next
            && (next["jobs"]?["jobs"]?.AsArray().Count > 0 || next["jobsFailure"] is not null) ? next : null);

        Assert.Empty(snapshot["members"]!.AsArray());
        Assert.Contains(
            hasTable ? nameof(CloseDay) : "CatgaJobs",
            (string?)(hasTable ? snapshot["jobs"]!["jobs"]![0]!["name"] : snapshot["jobsFailure"]),
            StringComparison.Ordinal);
    }

    private static void AddOrder(IServiceProvider services) => services.Get<ShopContext>().Orders.Add(new() { Item = "tea" });

    private static void AddOrderAndEvent(IServiceProvider services)
    {
        AddOrder(services);
        services.Get<IOutbox>().Enqueue(new OrderPlaced(Guid.NewGuid()));
    }

    private TestService WithOutbox() => new()
    {
        Register = services => services.AddDbContext<ShopContext>(databases.Create()).AddWork()
            .AddCatgaEntityFramework<ShopContext>()
            .AddPipelineBehavior<Work, Unit, OutboxBehavior<Work, Unit>>(BehaviorOrder.Outbox),
    };
}
