using Catga.Service.Tests.Shop;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Npgsql;

namespace Catga.Service.Tests.OneCall;

/// <summary>A service whose modules have contexts of their own.</summary>
public sealed class PerModuleDbContextTests(TestDatabaseFixture databases)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task The_contexts_of_one_database_are_saved_and_undone_together(bool isPostgres, bool isPooled)
    {
        Action<DbContextOptionsBuilder> database = databases.Create(isPostgres);
        await using TestService service = await Create(database, database, isPooled).StartAsync();
        Guid id = Guid.NewGuid();

        CatgaResult<Unit> refused = await service.SendAsync(new Work(static async services =>
        {
            AddRows(services);
            await services.Get<StockContext>().SaveChangesAsync(TestToken);
            await services.Get<ShopContext>().SaveChangesAsync(TestToken);
            return CatgaError.Conflict("The item is sold out.");
        }));
        int reserved = await service.InScopeAsync(async services =>
        {
            // This context exists before the transaction, and is used after it.
            StockContext stock = services.Get<StockContext>();
            Assert.Equal(0, await stock.Reservations.CountAsync(TestToken));
            (await services.Get<ISender>().SendAsync(Work.That(AddRowsAndEvent), TestToken)).GetValueOrThrow();
            return await stock.Reservations.CountAsync(TestToken);
        });

        Assert.Equal(CatgaErrorCodes.Conflict, refused.Error?.Code);
        Assert.Equal((1, 1), (await service.CountOrdersAsync(), reserved));
        await service.WaitForAsync($"placed {id}");

        void AddRowsAndEvent(IServiceProvider services)
        {
            AddRows(services);
            services.Get<IOutbox>().Enqueue(new OrderPlaced(id), key: "order");
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_handler_cannot_change_another_database(bool saves)
    {
        await using TestService service = await Create(databases.Create(), databases.Create()).StartAsync();

        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => service.SendAsync(
            Work.Of(services =>
            {
                AddRows(services);
                return saves ? services.Get<StockContext>().SaveChangesAsync(TestToken) : Task.CompletedTask;
            })));

        Assert.Contains("handler changed StockContext", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(0, await service.CountOrdersAsync());
        Assert.Equal(0, await service.InScopeAsync(static services => services.Get<StockContext>().Reservations.CountAsync(TestToken)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_handler_of_a_domain_event_can_be_the_first_to_use_another_context(bool isPostgres)
    {
        Action<DbContextOptionsBuilder> database = databases.Create(isPostgres);
        List<INotification> events = [new OrderPlaced(Guid.NewGuid())];
        await using TestService service = await new TestService()
        {
            Register = services => services.AddDbContext<ShopContext>(database).AddDbContext<StockContext>(database)
                .AddWork().AddNotificationHandler<OrderPlaced, ReservingHandler>()
                .WithDatabase<ShopContext>(options => options.PublishDomainEvents<Order>(_ => events, _ => events.Clear())),
            Prepare = CreateTablesAsync,
        }.StartAsync();

        await service.SendAsync(Work.That(static services => services.Get<ShopContext>().Orders.Add(new() { Item = "tea" })));

        Assert.Equal(1, await service.InScopeAsync(static services => services.Get<StockContext>().Reservations.CountAsync(TestToken)));
    }

    [Theory]
    [InlineData("interface")]
    [InlineData("function")]
    [InlineData("transient")]
    public async Task A_second_instance_of_the_context_is_saved_and_undone_with_the_first(string registration)
    {
        await using TestService service = await new TestService("environment=Development")
        {
            Register = services => (registration switch
            {
                "interface" => services.AddDbContext<ShopContext>(databases.Create()).AddScoped<IShop, ShopContext>(),
                "function" => services.AddDbContext<ShopContext>(databases.Create())
                    .AddScoped<IShop>(static scope => new ShopContext(scope.Get<DbContextOptions<ShopContext>>())),
                _ => services.AddDbContext<ShopContext>(databases.Create(), ServiceLifetime.Transient, ServiceLifetime.Singleton)
                    .AddTransient<IShop>(static scope => scope.Get<ShopContext>()),
            }).AddWork().WithDatabase<ShopContext>(),
        }.StartAsync();

        await service.SendAsync(Work.That(static services => services.Get<IShop>().Orders.Add(new() { Item = "tea" })));
        await service.SendAsync(new Work(static async services =>
        {
            await using var shop = (ShopContext)services.Get<IShop>();
            shop.Orders.Add(new() { Item = "coffee" });
            await shop.SaveChangesAsync(TestToken);
            return CatgaError.Conflict("The item is sold out.");
        }));

        Assert.Equal(1, await service.CountOrdersAsync());
    }

    [Fact]
    public async Task A_data_source_and_a_connection_string_with_different_keywords_share_a_transaction_if_a_setting_allows_it()
    {
        string connection = $"{databases.CreateOnPostgres().Replace("Username", "User ID", StringComparison.Ordinal)};Password=secret";
        await using NpgsqlDataSource source = NpgsqlDataSource.Create(connection);
        await using TestService service =
            await Create(
                options => options.UseNpgsql(connection),
                options => options.UseNpgsql(source),
                settings: "Catga:Database:SharesDespiteInterceptors=true").StartAsync();

        await service.SendAsync(Work.That(AddRows));

        Assert.Equal(1, await service.InScopeAsync(static services => services.Get<StockContext>().Reservations.CountAsync(TestToken)));
    }

    private static void AddRows(IServiceProvider services)
    {
        services.Get<ShopContext>().Orders.Add(new() { Item = "tea" });
        services.Get<StockContext>().Reservations.Add(new());
    }

    private static async Task CreateTablesAsync(IServiceProvider services)
    {
        await services.Get<ShopContext>().Database.EnsureCreatedAsync(TestToken);
        await services.Get<StockContext>().GetService<IRelationalDatabaseCreator>().CreateTablesAsync(TestToken);
    }

    private static TestService Create(
        Action<DbContextOptionsBuilder> shop, Action<DbContextOptionsBuilder> stock, bool isPooled = false, params string[] settings) => new(settings)
        {
            Register = services => (isPooled ? services.AddDbContextPool<StockContext>(stock) : services.AddDbContext<StockContext>(stock))
                .AddDbContext<ShopContext>(shop).AddWork().WithDatabase<ShopContext>(),
            Prepare = CreateTablesAsync,
        };

    private sealed class ReservingHandler(StockContext stock) : INotificationHandler<OrderPlaced>
    {
        public ValueTask HandleAsync(OrderPlaced notification, CancellationToken cancellationToken)
        {
            stock.Reservations.Add(new());
            return default;
        }
    }
}
