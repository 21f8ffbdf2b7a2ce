using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Catga.Cluster;
using Catga.Cluster.DependencyInjection;
using Catga.Messaging;
using Catga.Service.Tests.Events.Shop;
using Catga.Telemetry;
using Catga.TestKit.Waiting;

namespace Catga.Service.Tests.Events.Handlers;

/// <summary>Tests event handlers in a service that uses the one-call setup.</summary>
public sealed class DefaultSetupEventHandlerTests(TestDatabaseFixture databases)
{
    [Fact]
    public async Task After_a_restart_a_dead_letter_goes_only_to_the_handler_that_has_failed()
    {
        Action<DbContextOptionsBuilder> database = databases.Create();
        OutboxMessage dead;
        await using (EventTestApplication broken = await StartAsync(isBroken: true))
        {
            await broken.EnqueueAsync(new Placed(7));
            dead = await Poll.UntilAsync("a dead letter", async () =>
                (await broken.Get<IOutboxDeadLetters>().GetDeadAsync(1, EventTestApplication.TestToken)).SingleOrDefault());
            Assert.Equal(["First", "Mail", "Second"], broken.CallLog.Order(StringComparer.Ordinal));
        }

        await using EventTestApplication repaired = await StartAsync(isBroken: false);
        _ = await repaired.Get<IOutboxDeadLetters>().ReplayAsync(dead.Id, EventTestApplication.TestToken);
        await repaired.WaitForEmptyOutboxAsync();

        Assert.Equal("Second: CatgaException: catga.permanent: Nobody sells this.", dead.LastError);
        Assert.Equal(["Second"], repaired.CallLog);
        Assert.Equal(["First", "Second"], await repaired.ReadNotesAsync());

        Task<EventTestApplication> StartAsync(bool isBroken) => new EventTestApplication
        {
            Script = call =>
            {
                if (call.Handler != "Mail")
                    call.AddNote();

                return isBroken && call.Handler == "Second"
                    ? throw new CatgaException(CatgaError.Permanent("Nobody sells this."))
                    : Task.CompletedTask;
            },
        }.StartAsync(services => AddTwo(services).AddNotificationHandler<Placed, Mail>().UseShop(database));
    }

    [Fact]
    public async Task A_handler_that_times_out_does_not_keep_the_next_one_from_running()
    {
        await using EventTestApplication shop = await new EventTestApplication
        {
            Settings = ["Catga:Outbox:Timeout=00:00:02"],
            Script = call => call.Handler == "First" ? Task.Delay(Timeout.Infinite, call.Cancelled) : Task.CompletedTask,
        }.StartAsync(services => AddTwo(services).UseShop(databases.Create()));

        await shop.EnqueueAsync(new Placed(7));

        await shop.UntilAsync("the second handler", () => Task.FromResult(shop.CallLog.Contains("Second")));
    }

    [Fact]
    public async Task In_the_replicated_store_a_handler_that_writes_nothing_runs_once_for_a_message()
    {
        await using EventTestApplication shop = await StartOnStoreAsync(services => AddTwo(services).AddMessageReceiver());
        var id = Guid.NewGuid();

        _ = (await shop.ReceiveAsync(Placed.Name, """{"orderId":7}""", id)).GetValueOrThrow();
        _ = (await shop.ReceiveAsync(Placed.Name, """{"orderId":7}""", id)).GetValueOrThrow();

        Assert.Equal(["First", "Second"], shop.CallLog);
    }

    [Fact]
    public async Task A_broadcast_event_is_not_deduplicated_so_that_it_takes_effect_on_every_node()
    {
        await using EventTestApplication shop = await StartOnStoreAsync(services => AddTwo(services).AddMessageBroadcast());
        MessageEnvelope message = shop.Get<MessageWriter>().Write(new Placed(7));

        await shop.Get<IMessageBus>().PublishAsync(message, EventTestApplication.TestToken);
        await shop.Get<IMessageBus>().PublishAsync(message, EventTestApplication.TestToken);

        Assert.Equal(["First", "Second", "First", "Second"], shop.CallLog);
    }

    [Fact]
    public async Task Each_attempt_of_each_handler_is_measured()
    {
        ConcurrentQueue<string> measured = [];
        using MeterListener listener = new()
        {
            InstrumentPublished = (instrument, own) =>
            {
                if (instrument.Name == CatgaTelemetry.DeliveryDuration)
                    own.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<double>(
            (_, _, tags, _) => measured.Enqueue(string.Join(' ', tags.ToArray().Select(tag => tag.Value))));
        listener.Start();
        await using EventTestApplication shop = await new EventTestApplication
        {
            Script = call =>
            {
                call.FailIf(call.Get<ReceivedMessage>().Attempt == 1);
                return Task.CompletedTask;
            },
        }.StartAsync(services => services.AddNotificationHandler<Counted, First<Counted>>().UseShop(databases.Create()));

        await shop.EnqueueAsync(new Counted());
        await shop.WaitForCallLogAsync(2);
        await shop.WaitForEmptyOutboxAsync();

        Assert.Equal(
            ["counted First outbox exception System.InvalidOperationException", "counted First outbox success"],
            measured.Where(line => line.StartsWith("counted", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Duplicate_handler_names_and_a_missing_key_property_stop_startup()
    {
        await using EventTestApplication shop = new();

        InvalidOperationException refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => shop.StartAsync(services =>
            services.AddNotificationHandler<Placed, Mail>().AddNotificationHandler<Placed, OtherMail>().UseShop(databases.Create())));

        Assert.Contains("Several handlers of Placed have the same name", refusal.Message);
        Assert.Contains("its message Placed has no public property", refusal.Message);
    }

    private static IServiceCollection AddTwo(IServiceCollection services) =>
        services.AddNotificationHandler<Placed, First<Placed>>().AddNotificationHandler<Placed, Second<Placed>>();

    private Task<EventTestApplication> StartOnStoreAsync(Action<IServiceCollection> register) =>
        new EventTestApplication { Settings = [$"Cluster:PersistentStatePath={Path.Combine(databases.Folder, $"{Guid.NewGuid():N}")}"] }
            .StartAsync(services => register(services.WithReplicatedStore()));

    [MessageName("counted")]
    internal sealed record Counted : INotification;

    [NotTransactional]
    [HandlerName("mail")]
    internal sealed class Mail(IServiceProvider scope) : Scripted<Placed>(scope);

    [HandlerName("mail")]
    [OneAtATime("CustomerId")]
    internal sealed class OtherMail(IServiceProvider scope) : Scripted<Placed>(scope);
}
