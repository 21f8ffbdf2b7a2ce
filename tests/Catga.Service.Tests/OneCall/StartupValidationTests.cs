using System.Text.Json.Serialization;
using Catga.AspNetCore;
using Catga.Cluster.DependencyInjection;
using Catga.EntityFrameworkCore;
using Catga.RabbitMQ;
using Catga.Service.Tests.Shop;
using Catga.TestKit.Network;
using Microsoft.Extensions.Options;

namespace Catga.Service.Tests.OneCall;

public sealed class StartupValidationTests(TestDatabaseFixture databases)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("DROP TABLE \"CatgaOutbox\"", "CatgaOutbox", false)]
    [InlineData("DROP TABLE \"CatgaReplies\"", "CatgaReplies", false)]
    [InlineData("DROP TABLE \"CatgaFences\"", "CatgaFences", false)]
    [InlineData("DROP TABLE \"CatgaLeases\"", "CatgaLeases", false)]
    [InlineData("DROP TABLE \"CatgaJobs\"", "CatgaJobs", false)]
    [InlineData("DROP TABLE \"CatgaJobRuns\"", "CatgaJobRuns", true)]
    [InlineData("DROP TABLE \"CatgaWork\"", "CatgaWork", false)]
    [InlineData("ALTER TABLE \"CatgaReplies\" DROP COLUMN \"Digest\"", "Digest", false)]
    [InlineData("ALTER TABLE \"CatgaReplies\" DROP COLUMN \"Digest\"", "Digest", true)]
    public async Task A_missing_table_or_column_of_Catga_stops_startup(string change, string name, bool isPostgres)
    {
        await using TestService service = Changed(change, isPostgres);

        Assert.Contains(name, await service.FailToStartAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_missing_application_table_logs_a_warning()
    {
        await using TestService service = await Changed("DROP TABLE Orders", isPostgres: false).StartAsync();

        Assert.Contains("some of their columns: Orders", service.Warnings, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("no AddCatga", "Call AddCatga()")]
    [InlineData("no context", "Call AddDbContext<ShopContext>()")]
    [InlineData("no model", "Call modelBuilder.UseCatga()")]
    [InlineData("late context", "handler transactions: StockContext. Register them before you call WithDatabase")]
    [InlineData("late interface", "handler transactions: IShop")]
    [InlineData("singleton", "All handlers would share one ShopContext")]
    [InlineData("own cluster", "Call UseLeader() instead of AddCatgaCluster()")]
    [InlineData("two stores", "calls WithReplicatedStore after WithDatabase")]
    [InlineData("broker", "do not receive them: OrderPlaced. Add [FromBus]")]
    public async Task A_mistake_in_the_registration_stops_startup(string mistake, string text)
    {
        Action<DbContextOptionsBuilder> database = databases.Create();
        await using TestService service = new($"ConnectionStrings:RabbitMq=amqp://localhost:{FreePorts.Choose(1)[0]}")
        {
            Register = services => _ = mistake switch
            {
                "no AddCatga" => services.AddDbContext<ShopContext>(database).WithDatabase<ShopContext>(),
                "no context" => services.AddShop().WithDatabase<ShopContext>(),
                "no model" => services.AddDbContext<StockContext>(database).AddWork().WithDatabase<StockContext>(),
                "late context" => Whole(services).AddDbContext<StockContext>(database),
                "late interface" => Whole(services).AddScoped<IShop, ShopContext>(),
                "singleton" => Whole(services.AddDbContext<ShopContext>(database, ServiceLifetime.Singleton)),
                "own cluster" => Whole(services).AddCatgaCluster(),
                "two stores" => Whole(services).WithReplicatedStore(),
                _ => Whole(services).UseRabbitMq(),
            },
        };

        Assert.Contains(text, await service.FailToStartAsync(), StringComparison.Ordinal);

        IServiceCollection Whole(IServiceCollection services) =>
            services.AddDbContext<ShopContext>(database).AddShop().WithDatabase<ShopContext>();
    }

    [Theory]
    [InlineData("Catga:Jobs:KeptRuns=abc", "Catga:Jobs:KeptRuns is 'abc'")]
    [InlineData("Catga:Outbox:Speed=9", "no settings with these names: Catga:Outbox:Speed")]
    [InlineData("Catga:Database:IsolationLevel=7", "it must be one of")]
    [InlineData("Cluster:Forwarding:MaxRetry=5", "no settings with these names: Cluster:Forwarding:MaxRetry")]
    [InlineData("Catga:RabbitMq:RetryDelays:0=5", "Catga:RabbitMq:RetryDelays:0 is '5'")]
    [InlineData("ConnectionStrings:RabbitMq=rabbit:5672", "ConnectionStrings:RabbitMq must be the broker address")]
    public async Task A_wrong_setting_stops_startup(string setting, string text)
    {
        await using TestService service = new($"Catga:RabbitMq:Broker=amqp://localhost:{FreePorts.Choose(1)[0]}", setting)
        {
            Register = services => services.AddDbContext<ShopContext>(databases.Create()).AddWork()
                .WithDatabase<ShopContext>().UseLeader().UseRabbitMq(),
        };

        Assert.Contains(text, await service.FailToStartAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_broker_comes_from_its_connection_string_and_the_log_does_not_show_the_password()
    {
        string broker = $"amqp://shop:very-secret@localhost:{FreePorts.Choose(1)[0]}/";

        await using TestService service = await new TestService($"ConnectionStrings:messaging={broker}")
        {
            Register = services => services.AddDbContext<ShopContext>(databases.Create()).AddWork()
                .AddRequestHandler<Pay, Unit, PayHandler>().WithDatabase<ShopContext>().UseRabbitMq(static bus => bus.Queue = "shop"),
        }.StartAsync();

        Assert.Equal(new(broker), service.Services.Get<IOptions<RabbitMqOptions>>().Value.Broker);
        Assert.Contains("this process reads shop", service.Log, StringComparison.Ordinal);
        Assert.DoesNotContain("very-secret", service.Log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "Engine: the embedded Raft")]
    [InlineData(false, "Warning: CATGA7944: Cluster:Members has no effect")]
    public async Task The_log_reports_which_engine_is_used_if_the_application_has_configured_one(bool isChosenBefore, string text)
    {
        string address = $"http://localhost:{FreePorts.Choose(1)[0]}";

        await using TestService service = await new TestService($"Cluster:LocalNodeEndpoint={address}", $"Cluster:Members:0={address}")
        {
            Register = services => (isChosenBefore ? services.AddCatgaCluster() : services)
                .AddDbContext<ShopContext>(databases.Create()).AddWork().WithDatabase<ShopContext>().UseLeader(),
        }.StartAsync();

        Assert.Contains(text, service.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_process_that_would_discard_events_logs_a_warning()
    {
        await using TestService service = await new TestService()
        {
            Register = services => services.AddDbContext<ShopContext>(databases.Create())
                .AddRequestHandler<Work, Unit, WorkHandler>().AddMessage<OrderPlaced>().WithDatabase<ShopContext>(),
        }.StartAsync();

        Assert.Contains("has no handlers for these events: OrderPlaced", service.Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unreachable_database_stops_startup_after_the_timeout()
    {
        await using TestService service = new("Catga:Database:StartTimeout=00:00:01")
        {
            Register = services => services.AddDbContext<ShopContext>(databases.Create(isPostgres: true)).AddWork().WithDatabase<ShopContext>(),
            Prepare = static _ => Task.CompletedTask,
        };

        Assert.Contains("The database of ShopContext cannot be reached", await service.FailToStartAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_JsonIgnore_member_that_the_query_string_could_set_stops_startup()
    {
        await using TestService service = new()
        {
            Register = services => services.AddDbContext<ShopContext>(databases.Create())
                .AddRequestHandler<Find, Unit, FindHandler>().WithDatabase<ShopContext>(),
            Map = static app => app.MapGet<Find>("/find"),
        };

        Assert.Contains("IsAdmin of Find has [JsonIgnore]", await service.FailToStartAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_model_keeps_its_tables()
    {
        using OnlyCatga context = new(new DbContextOptionsBuilder().UseSqlite().Options);

        Assert.Equal(
            "CatgaFences 3, CatgaJobRuns 15, CatgaJobs 14, CatgaLeases 6, CatgaOutbox 15, CatgaReplies 7, CatgaWork 25, CatgaWorkers 4",
            string.Join(", ", context.Model.GetRelationalModel().Tables.Select(table => $"{table.Name} {table.Columns.Count()}").Order(StringComparer.Ordinal)));
    }

    private TestService Changed(string change, bool isPostgres) => new()
    {
        Register = services => services.AddDbContext<ShopContext>(databases.Create(isPostgres)).AddShop().WithDatabase<ShopContext>(),
        Prepare = async services =>
        {
            await services.Get<ShopContext>().Database.EnsureCreatedAsync(TestToken);
            await services.Get<ShopContext>().Database.ExecuteSqlRawAsync(change, TestToken);
        },
    };

    private sealed class OnlyCatga(DbContextOptions options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
    }

    private sealed class Find : IQuery<Unit>
    {
        [JsonIgnore]
        public bool IsAdmin { get; set; }
    }

    private sealed class FindHandler : IRequestHandler<Find, Unit>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(Find request, CancellationToken cancellationToken) =>
            new(CatgaResult.Success());
    }
}
