using Catga.Cluster;
using Catga.EntityFrameworkCore;
using Catga.EntityFrameworkCore.Tables;
using Catga.Jobs;
using Catga.Service.Tests.Shop;

namespace Catga.Service.Tests.SingleCalls;

public sealed class MultipleDbContextTests(TestDatabaseFixture databases)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_second_service_that_receives_the_same_command_with_the_same_tables_is_refused()
    {
        Action<DbContextOptionsBuilder> database = databases.Create();
        await using TestService shop = await Receiving<ShopContext>(database).StartAsync();
        await using TestService billing = Receiving<BillingContext>(database);

        // Without its owner, only the command tells the two services apart.
        await shop.InScopeAsync(static services => services.Get<ShopContext>().Set<FenceRow>()
            .Where(row => row.Resource == "service").ExecuteDeleteAsync(TestToken));

        string refusal = await billing.FailToStartAsync();

        Assert.Contains("'Catga.Service.Tests/ShopContext' also receives", refusal, StringComparison.Ordinal);
        Assert.Contains("UseCatga(prefix:", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_program_with_another_context_for_the_same_tables_needs_the_name_of_the_service()
    {
        Action<DbContextOptionsBuilder> database = databases.Create();
        await using TestService shop = await Receiving<ShopContext>(database).StartAsync();

        await using TestService unnamed = CreateRelay();
        await using TestService named = await CreateRelay("Catga:Database:ServiceName=Catga.Service.Tests/ShopContext").StartAsync();

        Assert.Contains(
            "set Catga:Database:ServiceName to 'Catga.Service.Tests/ShopContext'", await unnamed.FailToStartAsync(), StringComparison.Ordinal);
        Assert.DoesNotContain("CATGA7305", named.Warnings, StringComparison.Ordinal);

        TestService CreateRelay(params string[] settings) => new(settings)
        {
            Register = services => services.AddDbContext<BillingContext>(database)
                .AddCatgaEntityFramework<BillingContext>().AddOutboxRelay(),
        };
    }

    [Fact]
    public async Task An_unsaved_change_in_a_second_context_rolls_back_the_transaction()
    {
        await using TestService service = await WithTwoContexts().StartAsync();

        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => service.SendAsync(
            Work.That(static services =>
            {
                services.Get<ShopContext>().Orders.Add(new() { Item = "tea" });
                services.Get<StockContext>().Reservations.Add(new());
            })));

        Assert.Contains("handler changed StockContext", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(0, await service.CountOrdersAsync());
    }

    [Fact]
    public async Task A_handler_that_saves_a_second_context_outside_of_its_transaction_is_refused()
    {
        await using TestService service = await WithTwoContexts().StartAsync();
        await service.InScopeAsync(static services => services.Get<StockContext>().Database.EnsureCreatedAsync(TestToken));

        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => service.SendAsync(
            Work.Of(static services =>
            {
                services.Get<StockContext>().Reservations.Add(new());
                return services.Get<StockContext>().SaveChangesAsync(TestToken);
            })));

        Assert.Contains("handler changed StockContext", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(0, await service.InScopeAsync(static services => services.Get<StockContext>().Reservations.CountAsync(TestToken)));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Messages_and_runs_for_a_database_that_Catga_does_not_process_are_rejected(bool isMessage)
    {
        await using TestService service = await WithTenants(databases.Create(), databases.Create()).StartAsync();

        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => SendForTenantAsync(
            service,
            isMessage
                ? Work.That(static services => services.Get<IOutbox>().Enqueue(new OrderPlaced(Guid.NewGuid()), key: "order"))
                : Work.Of(static services => services.Get<IJobScheduler>()
                    .SendAtAsync(new Remind(Guid.NewGuid()), DateTimeOffset.UnixEpoch, cancellationToken: TestToken).AsTask())));

        Assert.Contains("a different database or schema", refusal.Message, StringComparison.Ordinal);
        Assert.True((await SendForTenantAsync(
            service, Work.That(static services => services.Get<ShopContext>().Orders.Add(new() { Item = "tea" })))).IsSuccess);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_database_of_a_tenant_needs_no_tables_of_Catga_while_nothing_is_stored_in_them(bool isPostgres)
    {
        await using TestService service = await WithTenants(databases.Create(isPostgres), databases.Create(isPostgres)).StartAsync();
        await service.InScopeAsync(static async services =>
        {
            services.Get<Tenant>().IsSet = true;
            await services.Get<ShopContext>().Database.EnsureCreatedAsync(TestToken);
            return await services.Get<ShopContext>().Database.ExecuteSqlRawAsync("DROP TABLE \"CatgaFences\"", TestToken);
        });

        CatgaResult<Unit> result = await SendForTenantAsync(
            service, Work.That(static services => services.Get<ShopContext>().Orders.Add(new() { Item = "tea" })));

        Assert.True(result.IsSuccess);
    }

    [Fact]
    public async Task A_tenant_database_selected_by_an_ambient_value_is_detected_with_and_without_a_transaction()
    {
        (Action<DbContextOptionsBuilder> main, Action<DbContextOptionsBuilder> tenant) = (databases.Create(), databases.Create());
        AsyncLocal<bool> isTenant = new();
        await using TestService service = await new TestService()
        {
            Register = services => services.AddDbContext<ShopContext>(options => (isTenant.Value ? tenant : main)(options))
                .AddWorkInTransaction().AddRequestHandler<Remind, Unit, CallLogHandler>()
                .AddCatgaEntityFramework<ShopContext>().AddOutboxRelay().AddJobs(),
        }.StartAsync();
        isTenant.Value = true;
        await service.InScopeAsync(static services => services.Get<ShopContext>().Database.EnsureCreatedAsync(TestToken));

        Exception?[] refusals =
        [
            await Record.ExceptionAsync(() => service.SendAsync(
                Work.That(static services => services.Get<IOutbox>().Enqueue(new OrderPlaced(Guid.NewGuid()))))),
            await Record.ExceptionAsync(() => service.Services.Get<IJobScheduler>()
                .SendAtAsync(new Remind(Guid.NewGuid()), DateTimeOffset.UnixEpoch, cancellationToken: TestToken).AsTask()),
        ];

        isTenant.Value = false;
        Assert.All(refusals, static refusal => Assert.Contains("a different database or schema", refusal?.Message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Messages_stored_through_another_connection_string_for_the_same_database_are_published()
    {
        string file = $"Data Source={Path.Combine(databases.Folder, $"{Guid.NewGuid():N}")}";
        await using TestService service = await WithTenants(
            options => options.UseSqlite(file), options => options.UseSqlite($"{file};Default Timeout=60")).StartAsync();
        Guid id = Guid.NewGuid();

        await SendForTenantAsync(service, Work.That(services => services.Get<IOutbox>().Enqueue(new OrderPlaced(id), key: "order")));

        await service.WaitForAsync($"placed {id}");
    }

    [Fact]
    public async Task A_context_that_is_registered_under_its_base_class_publishes_its_domain_events()
    {
        List<INotification> events = [new OrderPlaced(Guid.Empty)];
        await using TestService service = await new TestService()
        {
            Register = services => services.AddDbContext<ShopContext, BillingContext>(databases.Create()).AddWorkInTransaction()
                .AddCatgaEntityFramework<ShopContext>(options => options.PublishDomainEvents<Order>(_ => events, _ => events.Clear())),
        }.StartAsync();

        await service.SendAsync(Work.That(static services => services.Get<ShopContext>().Orders.Add(new() { Item = "tea" })));

        Assert.Equal($"placed {Guid.Empty}", Assert.Single(service.CallLog));
    }

    private static TestService Receiving<TContext>(Action<DbContextOptionsBuilder> database)
        where TContext : DbContext => new()
        {
            Register = services => services.AddDbContext<TContext>(database).AddRequestHandler<Pay, Unit, PayHandler>()
                .AddCatgaEntityFramework<TContext>().AddMessageReceiver(),
        };

    private static TestService WithTenants(Action<DbContextOptionsBuilder> main, Action<DbContextOptionsBuilder> tenant) => new()
    {
        Register = services => services.AddScoped<Tenant>()
            .AddDbContext<ShopContext>((scope, options) => (scope.Get<Tenant>().IsSet ? tenant : main)(options))
            .AddWorkInTransaction().AddRequestHandler<Remind, Unit, CallLogHandler>()
            .AddCatgaEntityFramework<ShopContext>().AddOutboxRelay().AddJobs(),
    };

    private static Task<CatgaResult<Unit>> SendForTenantAsync(TestService service, Work work) => service.InScopeAsync(async services =>
    {
        services.Get<Tenant>().IsSet = true;
        await services.Get<ShopContext>().Database.EnsureCreatedAsync(TestToken);
        return await services.Get<ISender>().SendAsync(work, TestToken);
    });

    private TestService WithTwoContexts() => new()
    {
        Register = services => services.AddDbContext<ShopContext>(databases.Create()).AddDbContext<StockContext>(databases.Create())
            .AddWorkInTransaction().AddCatgaEntityFramework<ShopContext>(),
    };

    private sealed class Tenant
    {
        internal bool IsSet { get; set; }
    }
}
