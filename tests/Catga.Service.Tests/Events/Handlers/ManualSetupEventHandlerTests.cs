using System.Text.Json.Serialization;
using Catga.Cluster;
using Catga.Inbox;
using Catga.Service.Tests.Events.Shop;

namespace Catga.Service.Tests.Events.Handlers;

/// <summary>Tests event handlers in a program that uses the individual calls.</summary>
public sealed class ManualSetupEventHandlerTests(TestDatabaseFixture databases)
{
    [Fact]
    public async Task The_next_handler_runs_once_and_does_not_save_the_changes_of_a_failed_handler()
    {
        await using EventTestApplication shop = await StartTwoAsync(async call =>
        {
            call.AddNote();
            call.FailIf(call is { Handler: "First", Count: <= 2 });
            await call.SaveAsync();
        });

        await shop.EnqueueAsync(new Placed(7));
        await shop.WaitForCallLogAsync(4);
        await shop.WaitForEmptyOutboxAsync();

        Assert.Equal(["First", "Second"], await shop.ReadNotesAsync());
        Assert.Equal(["First", "Second", "First", "First"], shop.CallLog);
    }

    [Fact]
    public async Task A_handler_cannot_leave_its_changes_to_the_next_one()
    {
        await using EventTestApplication shop = await StartTwoAsync(call =>
        {
            if (call.Handler == "Second")
                return call.SaveAsync();

            call.AddNote();
            return call.Count == 1 ? Task.CompletedTask : call.SaveAsync();
        });

        await shop.EnqueueAsync(new Placed(7));
        await shop.WaitForCallLogAsync(3);
        await shop.WaitForEmptyOutboxAsync();

        Assert.Equal(["First", "Second", "First"], shop.CallLog);
        Assert.Equal(["First"], await shop.ReadNotesAsync());
    }

    [Fact]
    public async Task Handlers_with_an_explicit_order_are_retried_separately_too()
    {
        await using EventTestApplication shop = await StartTwoAsync(
            call =>
            {
                call.FailIf(call is { Handler: "First", Count: 1 });
                return Task.CompletedTask;
            },
            orderOfSecond: 10);

        await shop.EnqueueAsync(new Placed(7));
        await shop.WaitForCallLogAsync(3);
        await shop.WaitForEmptyOutboxAsync();

        Assert.Equal(["First", "Second", "First"], shop.CallLog);
    }

    [Fact]
    public async Task A_transactional_handler_gets_its_retry_and_takes_effect_once_with_its_own_event()
    {
        await using EventTestApplication shop = await new EventTestApplication
        {
            Script = call =>
            {
                call.AddNote();
                if (call.Handler == "First")
                    return call.SaveAsync();

                call.Get<IOutbox>().Enqueue(new Billed(7));
                return call.Count == 1 ? throw new CatgaException(CatgaError.NotFound("order 7")) : Task.CompletedTask;
            },
        }.StartAsync(services => services.AddDatabase(databases.Create()).AddMessageReceiver()
            .AddNotificationHandler<Placed, InTransaction<Placed>>().AddNotificationHandler<Billed, First<Billed>>());
        var id = Guid.NewGuid();

        await Assert.ThrowsAsync<AggregateException>(() => shop.ReceiveAsync(Placed.Name, """{"orderId":7}""", id));
        Assert.True((await shop.ReceiveAsync(Placed.Name, """{"orderId":7}""", id, failedAttempts: 1)).IsSuccess);
        Assert.True((await shop.ReceiveAsync(Placed.Name, """{"orderId":7}""", id)).IsSuccess);
        await shop.WaitForEmptyOutboxAsync();

        Assert.Equal(["First", "InTransaction"], await shop.ReadNotesAsync());
    }

    [Fact]
    public async Task The_retry_of_a_command_with_an_id_reaches_its_handler_after_a_failed_result()
    {
        await using EventTestApplication shop = await new EventTestApplication().StartAsync(services => services
            .AddDatabase(databases.Create()).AddMessageReceiver().AddRequestHandler<Pay, Unit, PayHandler>()
            .AddPipelineBehavior<Pay, Unit, TransactionalBehavior<Pay, Unit>>(BehaviorOrder.Transaction)
            .AddPipelineBehavior<Pay, Unit, InboxBehavior<Pay, Unit>>(BehaviorOrder.Inbox));
        var id = Guid.NewGuid();

        CatgaResult<Unit> early = await shop.ReceiveAsync("shop.pay", "{}", id);
        CatgaResult<Unit> later = await shop.ReceiveAsync("shop.pay", "{}", id, failedAttempts: 1);

        Assert.Equal((CatgaErrorCodes.NotFound, true), (early.Error?.Code, later.IsSuccess));
    }

    [Fact]
    public async Task An_event_whose_content_names_a_derived_type_reaches_the_handlers_of_both_types()
    {
        await using EventTestApplication shop = await new EventTestApplication().StartAsync(services => services.AddMessageReceiver()
            .AddNotificationHandler<Payment, First<Payment>>().AddNotificationHandler<CardPayment, Second<CardPayment>>());

        _ = (await shop.ReceiveAsync("shop.payment", """{"$type":"card","orderId":7}""")).GetValueOrThrow();

        Assert.Equal(["First", "Second"], shop.CallLog);
    }

    private Task<EventTestApplication> StartTwoAsync(Func<Call, Task> script, int orderOfSecond = 0) =>
        new EventTestApplication { Script = script }.StartAsync(services => services.AddDatabase(databases.Create())
            .AddNotificationHandler<Placed, First<Placed>>().AddNotificationHandler<Placed, Second<Placed>>(orderOfSecond));

    [FromBus]
    [MessageName("shop.payment")]
    [JsonDerivedType(typeof(CardPayment), "card")]
    internal record Payment(int OrderId) : INotification;

    internal sealed record CardPayment(int OrderId) : Payment(OrderId);

    [FromBus]
    [MessageName("shop.pay")]
    internal sealed record Pay(Guid MessageId) : ICommand, IIdentified;

    internal sealed class PayHandler(EventTestApplication app) : IRequestHandler<Pay, Unit>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(Pay request, CancellationToken cancellationToken)
        {
            app.CallLog.Enqueue("pay");
            return new(app.CallLog.Count == 1 ? CatgaError.NotFound("invoice") : Unit.Value);
        }
    }
}
