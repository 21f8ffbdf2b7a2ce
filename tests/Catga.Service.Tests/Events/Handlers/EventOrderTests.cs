using Catga.EntityFrameworkCore;
using Catga.Inbox;
using Catga.Jobs;
using Catga.Messaging;
using Catga.Service.Tests.Events.Shop;

namespace Catga.Service.Tests.Events.Handlers;

/// <summary>An ordering key keeps its order across event types.</summary>
public sealed class EventOrderTests(TestDatabaseFixture databases)
{
    [Fact]
    public async Task The_runs_of_a_background_handler_share_one_line_for_all_its_event_types()
    {
        Action<DbContextOptionsBuilder> database = await CreateDatabaseAsync();
        await using EventTestApplication shop = await new EventTestApplication
        {
            Settings = [$"Catga:Jobs:QueueLimits:{BackgroundAttribute.DefaultQueue}=0"],
        }.StartAsync(services => services
            .AddNotificationHandler<Placed, Ledger>().AddNotificationHandler<Billed, Ledger>()
            .AddDbContext<QueuedShopContext>(database).WithDatabase<QueuedShopContext>());

        await EnqueueAsync(shop, "order 7", new Placed(7), new Billed(7));
        await shop.WaitForEmptyOutboxAsync();

        IReadOnlyList<JobRun> runs = (await shop.Get<IJobScheduler>().FindRunsAsync(new(), EventTestApplication.TestToken)).GetValueOrThrow();
        Assert.Equal(2, runs.Count);
        Assert.NotNull(Assert.Single(runs.Select(run => run.Key).Distinct(StringComparer.Ordinal)));
    }

    [Fact]
    public async Task No_event_overtakes_one_that_a_stop_has_interrupted()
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

        // No worker would take a run of the interrupted event.
        await using EventTestApplication shop = await new EventTestApplication
        {
            Settings = [$"Catga:Jobs:QueueLimits:{BackgroundAttribute.DefaultQueue}=0"],
        }.StartAsync(Register);
        await EnqueueAsync(shop, "order 7", new Billed(7));
        await shop.WaitForEmptyOutboxAsync();

        Assert.Equal("Slow Second", string.Join(' ', shop.CallLog));

        void Register(IServiceCollection services) => services
            .AddNotificationHandler<Placed, Slow>().AddNotificationHandler<Billed, Second<Billed>>()
            .AddDbContext<QueuedShopContext>(database).WithDatabase<QueuedShopContext>();
    }

    [Fact]
    public async Task No_event_overtakes_one_that_two_relays_have_left()
    {
        Action<DbContextOptionsBuilder> database = await CreateDatabaseAsync();
        await using (EventTestApplication stopped = new()
        {
            Settings = ["shutdownTimeoutSeconds=3"],
            Script = static call => Task.Delay(Timeout.Infinite, call.Cancelled),
        })
        {
            await stopped.StartAsync(Register);
            MessageEnvelope placed = stopped.Get<MessageWriter>().Write(new Placed(7), "order 7");
            (await stopped.Get<IOutboxStore>().AppendAsync([new(placed)], EventTestApplication.TestToken)).GetValueOrThrow();
            await stopped.WaitForCallLogAsync(1);

            // A relay that crashes while it takes over the event leaves this record.
            await using AsyncServiceScope scope = stopped.Get<IServiceScopeFactory>().CreateAsyncScope();
            IInboxStore inbox = scope.ServiceProvider.GetRequiredService<IInboxStore>();
            InboxKey takeover = new("takeover 1", placed.Id);
            await inbox.BeginAsync<Unit>(takeover, EventTestApplication.TestToken);
            await inbox.RecordAsync(takeover, CatgaResult.Success(), EventTestApplication.TestToken);
        }

        TaskCompletionSource release = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await using EventTestApplication shop = await new EventTestApplication
        {
            Script = async call =>
            {
                if (call.Message is Placed)
                    await release.Task.WaitAsync(call.Cancelled);
                call.Get<EventTestApplication>().CallLog.Enqueue("ended");
            },
        }.StartAsync(Register);
        await EnqueueAsync(shop, "order 7", new Billed(7));
        await shop.WaitForEmptyOutboxAsync();
        release.SetResult();

        await shop.WaitForCallLogAsync(4);
        Assert.Equal("Slow ended Second ended", string.Join(' ', shop.CallLog));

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
