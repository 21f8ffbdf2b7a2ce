using System.Net;
using System.Text;
using Catga.AspNetCore;
using Catga.Service.Tests.Shop;
using Catga.TestKit.Waiting;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Catga.Service.Tests.OneCall;

public sealed class DefaultPipelineBehaviorTests(TestDatabaseFixture databases)
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false, "Production")]
    [InlineData(true, "Production")]
    [InlineData(false, "Development")]
    public async Task A_command_without_attributes_is_validated_saved_with_its_messages_and_handled_once(
        bool isPostgres, string environment)
    {
        await using TestService service = await new TestService($"environment={environment}")
        {
            Register = services => services.AddDbContext<ShopContext>(databases.Create(isPostgres)).AddShop().WithDatabase<ShopContext>(),
            Map = static app => app.MapPost<PlaceOrder>("/orders"),
        }.StartAsync();
        PlaceOrder order = new(Guid.NewGuid(), "tea");
        Assert.Equal("", service.Warnings);

        (HttpStatusCode Status, string Body) first = await PostAsync(order);
        using StringContent broken = new("{\"count\":\"many\"}", Encoding.UTF8, "application/json");
        using HttpResponseMessage unreadable = await service.Http.PostAsync("/orders", broken, TestToken);

        Assert.Equal(first, await PostAsync(order));
        Assert.Equal(HttpStatusCode.BadRequest, (await PostAsync(new(Guid.NewGuid(), "tea", Count: 0))).Status);
        Assert.Equal(HttpStatusCode.Conflict, (await PostAsync(new(Guid.NewGuid(), "sold out"))).Status);
        Assert.Equal(HttpStatusCode.BadRequest, unreadable.StatusCode);
        Assert.Equal("application/problem+json", unreadable.Content.Headers.ContentType?.MediaType);
        Assert.Equal(1, await service.CountOrdersAsync());
        await service.WaitForAsync($"placed {first.Body.Trim('"')}", $"reminded {first.Body.Trim('"')}");
        Assert.Equal(2, service.CallLog.Count);
        Assert.Contains("The database answers", await service.Http.GetStringAsync("/health/ready", TestToken), StringComparison.Ordinal);
        Assert.Contains($"Jobs: planned in the process that holds their lease; schedules: {typeof(CloseDay)}", service.Log, StringComparison.Ordinal);

        async Task<(HttpStatusCode Status, string Body)> PostAsync(PlaceOrder command)
        {
            using HttpResponseMessage answer = await service.Http.PostAsJsonAsync("/orders", command, TestToken);
            return (answer.StatusCode, await answer.Content.ReadAsStringAsync(TestToken));
        }
    }

    [Fact]
    public async Task A_query_opens_no_transaction_and_its_changes_are_reported()
    {
        await using TestService service = await With(static services => services.AddRequestHandler<Ask, bool, AskHandler>()).StartAsync();

        Assert.False((await service.SendAsync(new Ask())).Value);
        Assert.Contains("Ask succeeded, but its changes in", service.Warnings, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_handler_can_opt_out_of_validation_and_of_the_inbox()
    {
        await using TestService service =
            await With(static services => services.AddRequestHandler<PlaceOrder, Guid, CarelessHandler>()).StartAsync();
        PlaceOrder order = new(Guid.NewGuid(), "tea", Count: 0);

        Assert.NotEqual((await service.SendAsync(order)).Value, (await service.SendAsync(order)).Value);
        Assert.Equal("", service.Warnings);
    }

    [Fact]
    public async Task A_handler_without_a_transaction_must_save_its_changes()
    {
        await using TestService service =
            await With(static services => services.AddRequestHandler<Work, Unit, OwnWorkHandler>()).StartAsync();

        CatgaResult<Unit> saved = await service.SendAsync(Work.Of(static services =>
        {
            Assert.Null(services.Get<ShopContext>().Database.CurrentTransaction);
            services.Get<ShopContext>().Orders.Add(new() { Item = "tea" });
            return services.Get<ShopContext>().SaveChangesAsync(TestToken);
        }));
        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => service.SendAsync(
            Work.That(static services => services.Get<ShopContext>().Orders.Add(new() { Item = "coffee" }))));

        Assert.True(saved.IsSuccess);
        Assert.Contains("did not save its changes in ShopContext", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(1, await service.CountOrdersAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_handler_that_catches_an_error_of_PostgreSQL_cannot_report_a_success(bool hasInterceptor)
    {
        string connection = databases.CreateOnPostgres();
        await using TestService service = await new TestService()
        {
            Register = services => services
                .AddDbContext<ShopContext>(options => options.UseNpgsql(connection).AddInterceptors(hasInterceptor ? [new Watcher()] : []))
                .AddWork().WithDatabase<ShopContext>(),
        }.StartAsync();

        DbUpdateException failure = await Assert.ThrowsAsync<DbUpdateException>(() => service.SendAsync(Work.Of(static async services =>
        {
            ShopContext shop = services.Get<ShopContext>();
            shop.Orders.Add(new() { Item = "tea" });
            await shop.SaveChangesAsync(TestToken);
            await Record.ExceptionAsync(() => shop.Database.ExecuteSqlRawAsync("SELECT 1 / 0", TestToken));
        })));

        Assert.Contains("create a savepoint", failure.Message, StringComparison.Ordinal);
        Assert.True((await service.SendAsync(Work.That(static services => services.Get<ShopContext>().Orders.Add(new() { Item = "tea" })))).IsSuccess);
        Assert.Equal(1, await service.CountOrdersAsync());
    }

    [Fact]
    public async Task A_handler_that_begins_a_transaction_is_told_how_to_opt_out()
    {
        await using TestService service = await With(static services => services.AddWork()).StartAsync();

        InvalidOperationException failure = await Assert.ThrowsAsync<InvalidOperationException>(() => service.SendAsync(
            Work.Of(static services => services.Get<ShopContext>().Database.BeginTransactionAsync(TestToken))));

        Assert.Contains("[NotTransactional]", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_event_whose_handler_has_no_transaction_and_does_not_save_its_changes_becomes_a_dead_letter()
    {
        await using TestService service = await With(
            static services => services.AddWork().AddNotificationHandler<OrderPlaced, ForgetfulHandler>(),
            "Catga:Outbox:MaxAttempts=1").StartAsync();

        await service.SendAsync(Work.That(static services => services.Get<IOutbox>().Enqueue(new OrderPlaced(Guid.NewGuid()))));

        OutboxMessage dead = await Poll.UntilAsync("a dead letter", async () =>
            await service.Services.Get<IOutboxDeadLetters>().GetDeadAsync(1, TestToken) is [{ } letter] ? letter : null);
        Assert.Contains("did not save its changes in ShopContext", dead.LastError, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_service_that_has_lost_its_tables_is_not_ready()
    {
        await using TestService service = await With(static services => services.AddWork()).StartAsync();

        await service.InScopeAsync(static services =>
            services.Get<ShopContext>().Database.ExecuteSqlRawAsync("DROP TABLE CatgaOutbox", TestToken));

        using HttpResponseMessage health = await service.Http.GetAsync("/health/ready", TestToken);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, health.StatusCode);
    }

    private TestService With(Func<IServiceCollection, IServiceCollection> handlers, params string[] settings) => new(settings)
    {
        Register = services => handlers(services.AddDbContext<ShopContext>(databases.Create())).WithDatabase<ShopContext>(),
    };

    private sealed class Watcher : DbCommandInterceptor;

    private sealed record Ask : IQuery<bool>;

    private sealed class AskHandler(ShopContext shop) : IRequestHandler<Ask, bool>
    {
        public ValueTask<CatgaResult<bool>> HandleAsync(Ask request, CancellationToken cancellationToken)
        {
            shop.Orders.Add(new() { Item = "tea" });
            return new(shop.Database.CurrentTransaction is not null);
        }
    }

    [NotValidated]
    [NotHandledOnce]
    private sealed class CarelessHandler : IRequestHandler<PlaceOrder, Guid>
    {
        public ValueTask<CatgaResult<Guid>> HandleAsync(PlaceOrder request, CancellationToken cancellationToken) =>
            new(Guid.NewGuid());
    }

    [NotTransactional]
    private sealed class OwnWorkHandler(IServiceProvider services) : WorkHandler(services);

    [NotTransactional]
    private sealed class ForgetfulHandler(ShopContext shop) : INotificationHandler<OrderPlaced>
    {
        public ValueTask HandleAsync(OrderPlaced notification, CancellationToken cancellationToken)
        {
            shop.Orders.Add(new() { Item = "tea" });
            return default;
        }
    }
}
