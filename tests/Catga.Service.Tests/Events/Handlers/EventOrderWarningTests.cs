using Catga.EntityFrameworkCore;
using Catga.Jobs;
using Catga.Messaging;
using Catga.Service.Tests.Events.Shop;

namespace Catga.Service.Tests.Events.Handlers;

/// <summary>The runs of events keep the order of a key only within one event type.</summary>
public sealed class EventOrderWarningTests(TestDatabaseFixture databases)
{
    private const string Code = "CATGA7216";

    [Theory]
    [InlineData("order 7", true)]
    [InlineData(null, false)]
    public async Task A_background_handler_of_two_event_types_is_reported_if_they_have_a_key(string? key, bool isReported)
    {
        Action<DbContextOptionsBuilder> database = await CreateDatabaseAsync();
        await using EventTestApplication shop = await new EventTestApplication().StartAsync(services => services
            .AddNotificationHandler<Placed, Ledger>().AddNotificationHandler<Billed, Ledger>()
            .AddDbContext<QueuedShopContext>(database).WithDatabase<QueuedShopContext>());
        await EnqueueAsync(shop, key, new Placed(7), new Placed(7));
        await shop.WaitForEmptyOutboxAsync();
        Assert.DoesNotContain(Code, shop.Log, StringComparison.Ordinal);

        await EnqueueAsync(shop, key, new Billed(7));
        await shop.WaitForEmptyOutboxAsync();

        Assert.Equal(isReported, shop.Log.Contains(Code, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(true, "Second")]
    [InlineData(false, "Slow Second")]
    public async Task An_event_overtakes_an_interrupted_one_only_if_that_is_isolated_and_reported(bool isolates, string calls)
    {
        Action<DbContextOptionsBuilder> database = await CreateDatabaseAsync();
        await using (EventTestApplication stopped = new()
        {
            Settings = ["shutdownTimeoutSeconds=3"],
            Script = static call => Task.Delay(Timeout.Infinite, call.Cancelled),
        })
        {
            await stopped.StartAsync(Register);
            await EnqueueAsync(stopped, "order 7", new Placed(7));
            await stopped.WaitForCallLogAsync(1);
        }

        // No worker takes the run of the interrupted event.
        await using EventTestApplication shop = await new EventTestApplication
        {
            Settings = [$"Catga:Events:IsolatesKeyedEvents={isolates}", $"Catga:Jobs:QueueLimits:{BackgroundAttribute.DefaultQueue}=0"],
        }.StartAsync(Register);
        await EnqueueAsync(shop, "order 7", new Billed(7));
        await shop.WaitForEmptyOutboxAsync();

        Assert.Equal(calls, string.Join(' ', shop.CallLog));
        Assert.Equal(isolates, shop.Log.Contains(Code, StringComparison.Ordinal));

        void Register(IServiceCollection services) => services
            .AddNotificationHandler<Placed, Slow>().AddNotificationHandler<Billed, Second<Billed>>()
            .AddDbContext<QueuedShopContext>(database).WithDatabase<QueuedShopContext>();
    }

    private static async Task EnqueueAsync(EventTestApplication shop, string? key, params INotification[] events) =>
        (await shop.Get<IOutboxStore>().AppendAsync(
            [.. events.Select(each => new EnqueuedMessage(shop.Get<MessageWriter>().Write(each, key)))],
            EventTestApplication.TestToken)).GetValueOrThrow();

    private async Task<Action<DbContextOptionsBuilder>> CreateDatabaseAsync()
    {
        Action<DbContextOptionsBuilder> database = databases.Create();
        DbContextOptionsBuilder<QueuedShopContext> options = new();
        database(options);
        await using QueuedShopContext context = new(options.Options);
        await context.Database.EnsureCreatedAsync(EventTestApplication.TestToken);
        return database;
    }

    internal sealed class QueuedShopContext(DbContextOptions<QueuedShopContext> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.UseCatga();
    }

    [NotTransactional]
    internal sealed class Slow(IServiceProvider scope) : Scripted<Placed>(scope);

    [Background]
    internal sealed class Ledger : INotificationHandler<Placed>, INotificationHandler<Billed>
    {
        public ValueTask HandleAsync(Placed notification, CancellationToken cancellationToken) => default;

        public ValueTask HandleAsync(Billed notification, CancellationToken cancellationToken) => default;
    }
}
