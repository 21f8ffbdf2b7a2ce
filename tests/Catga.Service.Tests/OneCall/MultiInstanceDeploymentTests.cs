using Catga.Cluster;
using Catga.EntityFrameworkCore;
using Catga.Service.Tests.Shop;
using Catga.Store;
using Catga.TestKit.Network;
using Catga.TestKit.Waiting;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;

namespace Catga.Service.Tests.OneCall;

public sealed class MultiInstanceDeploymentTests(TestDatabaseFixture databases)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("Production")]
    [InlineData("Development")]
    public async Task A_worker_and_a_web_application_with_the_same_code_share_the_work(string environment)
    {
        Action<DbContextOptionsBuilder> database = databases.Create(isPostgres: true);
        await using TestService worker = await new TestService($"environment={environment}", "Catga:Database:RelayLease=00:01:00")
        {
            Register = Register,
            IsWorker = true,
        }.StartAsync();
        Guid first = (await worker.SendAsync(new PlaceOrder(Guid.NewGuid(), "tea"))).Value;
        await worker.WaitForAsync($"placed {first}", $"reminded {first}");
        await using TestService web = await new TestService("Catga:Database:RelayLease=00:01:00") { Register = Register }.StartAsync();

        Guid second = (await web.SendAsync(new PlaceOrder(Guid.NewGuid(), "coffee"))).Value;

        await worker.WaitForAsync($"placed {second}");
        await Poll.UntilAsync("either process has sent the reminder", () => worker.CallLog.Concat(web.CallLog).Contains($"reminded {second}", StringComparer.Ordinal));

        Assert.Equal((4, ""), (worker.CallLog.Count + web.CallLog.Count, worker.Warnings + web.Warnings));

        void Register(IServiceCollection services) => services.AddDbContext<ShopContext>(database).AddShop().WithDatabase<ShopContext>();
    }

    [Fact]
    public async Task A_handler_that_needs_a_leader_gets_one_and_a_worker_forwards_to_it()
    {
        Action<DbContextOptionsBuilder> database = databases.Create(isPostgres: true);
        await using TestService worker = await new TestService("environment=Development") { Register = Register, IsWorker = true }.StartAsync();
        await using TestService web = await new TestService("Cluster:Lease=00:01:00") { Register = Register }.StartAsync();
        await worker.Services.Get<IClusterCoordinator>().WaitForLeaderAsync(TestToken);

        Guid id = (await worker.SendAsync(new PlaceOrder(Guid.NewGuid(), "tea"))).Value;

        await Poll.UntilAsync("either process has sent the reminder", () => worker.CallLog.Concat(web.CallLog).Contains($"reminded {id}", StringComparer.Ordinal));
        Assert.True(web.Services.Get<IClusterCoordinator>().IsLeader);
        Assert.Contains("has no HTTP server and never leads", worker.Log, StringComparison.Ordinal);

        void Register(IServiceCollection services) => services.AddDbContext<ShopContext>(database).AddShop()
            .AddPipelineBehavior<PlaceOrder, Guid, ForwardToLeaderBehavior<PlaceOrder, Guid>>(BehaviorOrder.Forward)
            .WithDatabase<ShopContext>();
    }

    [Fact]
    public async Task A_second_service_on_the_same_tables_is_rejected_unless_it_has_the_same_service_name()
    {
        Action<DbContextOptionsBuilder> database = databases.Create();
        await using TestService shop = await Create<ShopContext>(database, "Catga:Database:ServiceName=Shop").StartAsync();
        await using TestService billing = Create<BillingContext>(database);
        await using TestService renamed = Create<BillingContext>(database, "Catga:Database:ServiceName=Shop");

        Assert.Contains("belong to the service 'Shop'", await billing.FailToStartAsync(), StringComparison.Ordinal);
        Assert.Equal("", (await renamed.StartAsync()).Warnings);
    }

    [Fact]
    public async Task Services_with_tables_of_their_own_keep_their_work_apart_in_one_database()
    {
        Action<DbContextOptionsBuilder> database = databases.Create(isPostgres: true);
        await using TestService shop = await Create<ShopContext>(database).StartAsync();
        await using TestService billing = await Create<PrefixedContext>(database).StartAsync();
        (Guid order, Guid invoice) = (Guid.NewGuid(), Guid.NewGuid());

        await shop.SendAsync(Work.That(services => services.Get<IOutbox>().Enqueue(new OrderPlaced(order), key: "one")));
        await billing.SendAsync(Work.That(services => services.Get<IOutbox>().Enqueue(new OrderPlaced(invoice), key: "one")));

        await shop.WaitForAsync($"placed {order}");
        await billing.WaitForAsync($"placed {invoice}");
        Assert.Equal((1, 1), (shop.CallLog.Count, billing.CallLog.Count));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_replicated_store_handles_a_command_once_and_keeps_its_data_without_a_setting(bool isWorker)
    {
        string folder = Directory.CreateDirectory(Path.Combine(databases.Folder, $"{Guid.NewGuid():N}")).FullName;
        CountVisit visit = new(Guid.NewGuid());
        await using (TestService first = await WithStore($"contentRoot={folder}", isWorker).StartAsync())
        {
            Assert.Equal(1, (await first.SendAsync(visit)).Value);
            await first.WaitForAsync($"placed {visit.MessageId}");
        }

        await using TestService second = await WithStore($"contentRoot={folder}", isWorker).StartAsync();

        Assert.Equal(1, (await second.SendAsync(visit)).Value);
        Assert.Equal(2, (await second.SendAsync(new CountVisit(Guid.NewGuid()))).Value);
        Assert.Equal(2, (await second.SendAsync(new ReadVisits())).Value);
    }

    [Fact]
    [Trait("Kind", "Elections")]
    public async Task Each_node_of_the_replicated_store_takes_commands_without_an_attribute()
    {
        IReadOnlyList<int> ports = FreePorts.Choose(3);
        TestService[] nodes =
        [
            .. ports.Select(port => new TestService(
            [
                $"Cluster:LocalNodeEndpoint=http://localhost:{port}", "Cluster:Forwarding:Timeout=00:01:30",
                $"Cluster:PersistentStatePath={Path.Combine(databases.Folder, $"{Guid.NewGuid():N}")}",
                .. ports.Select((member, place) => $"Cluster:Members:{place}=http://localhost:{member}"),
            ])
            {
                Register = AddVisits,
            }),
        ];
        try
        {
            await Task.WhenAll(nodes.Select(node => node.StartAsync()));
            foreach ((int place, TestService node) in nodes.Index())
                Assert.Equal(place + 1, (await node.SendAsync(new CountVisit(Guid.NewGuid()))).Value);

            Assert.Equal(3, (await nodes[0].SendAsync(new ReadVisits())).Value);
        }
        finally
        {
            await Task.WhenAll(nodes.Select(node => node.DisposeAsync().AsTask()));
        }
    }

    private static void AddVisits(IServiceCollection services) => services
        .AddRequestHandler<CountVisit, int, CountVisitHandler>().AddRequestHandler<ReadVisits, int, ReadVisitsHandler>()
        .AddNotificationHandler<OrderPlaced, CallLogHandler>().WithReplicatedStore();

    private static TestService WithStore(string setting, bool isWorker) => new(setting) { Register = AddVisits, IsWorker = isWorker };

    private static TestService Create<TContext>(Action<DbContextOptionsBuilder> database, params string[] settings)
        where TContext : DbContext => new(settings)
        {
            Register = services => services.AddDbContext<TContext>(database).AddWork().WithDatabase<TContext>(),
            Prepare = static services => services.Get<TContext>() is PrefixedContext second
                ? second.GetService<IRelationalDatabaseCreator>().CreateTablesAsync(TestToken)
                : services.Get<TContext>().Database.EnsureCreatedAsync(TestToken),
        };

    private sealed class PrefixedContext(DbContextOptions<PrefixedContext> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga(prefix: "Billing");
    }

    private sealed record CountVisit(Guid MessageId) : ICommand<int>, IIdentified;

    private sealed record ReadVisits : IQuery<int>;

    private sealed class CountVisitHandler(IStoreTransaction store, IOutbox outbox) : IRequestHandler<CountVisit, int>
    {
        public ValueTask<CatgaResult<int>> HandleAsync(CountVisit request, CancellationToken cancellationToken)
        {
            int visits = (store.TryGet("visits", out int known) ? known : 0) + 1;
            store.Put("visits", visits);
            outbox.Enqueue(new OrderPlaced(request.MessageId));
            return new(visits);
        }
    }

    private sealed class ReadVisitsHandler(IStoreReader store) : IRequestHandler<ReadVisits, int>
    {
        public ValueTask<CatgaResult<int>> HandleAsync(ReadVisits request, CancellationToken cancellationToken) =>
            new(store.TryGet("visits", out int visits) ? visits : 0);
    }
}
