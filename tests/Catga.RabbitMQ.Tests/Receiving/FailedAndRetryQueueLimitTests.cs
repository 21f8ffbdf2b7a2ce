using Catga.Messaging;
using Catga.RabbitMQ.Tests.Broker;
using Catga.TestKit.Brokers;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RabbitMQ.Client;
using RabbitMQ.Client.Exceptions;

namespace Catga.RabbitMQ.Tests.Receiving;

/// <summary>A queue with a delivery limit deletes a message that is requeued too often.</summary>
public sealed class FailedAndRetryQueueLimitTests(RabbitMqFixture broker) : IAsyncLifetime
{
    private const int Messages = 6;
    private const int Looks = 8;

    private readonly string _queue = $"{RabbitMqServer.LimitedPrefix}{Guid.NewGuid():N}";
    private readonly ShortDelayClock _clock = new();
    private IConnection _connection = null!;
    private IChannel _channel = null!;

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    private string Failed => $"{_queue}.failed";

    public async ValueTask InitializeAsync()
    {
        _connection = await broker.ConnectAsync();
        _channel = await _connection.CreateChannelAsync(
            new(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true), TestToken);
    }

    public ValueTask DisposeAsync() => _connection.DisposeAsync();

    [Fact]
    public async Task Listing_failed_messages_keeps_their_order_under_a_delivery_limit_policy()
    {
        await using TestService shop = await StartAsync(bus => bus.DeclaresTopology = true);
        Guid[] sent = await SendAsync(Failed, Messages);

        await LookAsync(shop);

        Assert.Equal(sent, await ReadAsync(shop));
    }

    [Theory]
    [InlineData("reject-publish")]
    [InlineData("drop-head")]
    public async Task Listing_failed_messages_keeps_them_in_a_full_queue_that_allows_one_delivery(string overflow)
    {
        await DeclareAsync(_queue, []);
        await DeclareAsync(
            Failed, [new("x-delivery-limit", 0), new(Headers.XMaxLength, Messages), new(Headers.XOverflow, overflow)]);
        await using TestService shop = await StartAsync();
        Guid[] sent = await SendAsync(Failed, Messages);

        await LookAsync(shop);

        Assert.Equal(sent, await ReadAsync(shop));
    }

    [Fact]
    public async Task Discarding_one_failed_message_keeps_the_others()
    {
        await using TestService shop = await StartAsync(bus => bus.DeclaresTopology = true);
        Guid[] sent = await SendAsync(Failed, Looks + 1);

        foreach (Guid id in sent[1..].Reverse())
            Assert.True((await shop.Get<IFailedDeliveries>().DiscardAsync(id, TestToken)).IsSuccess);

        Assert.Equal(sent[..1], await ReadAsync(shop));
    }

    [Fact]
    public async Task A_message_that_cannot_be_sent_again_stays_failed()
    {
        await DeclareSmallAsync(_queue);
        await DeclareAsync(Failed, []);
        await using TestService shop = await StartAsync(
            more: services => services.AddSingleton<IMessageReceiver, NoReceiver>());
        await FillAsync(_queue);
        Guid[] sent = await SendAsync(Failed, 1);

        for (int attempt = 0; attempt < Looks; attempt++)
        {
            await Assert.ThrowsAnyAsync<PublishException>(
                () => shop.Get<IFailedDeliveries>().SendAgainAsync(cancellationToken: TestToken).AsTask());
        }

        Assert.Equal(sent, await ReadAsync(shop));
    }

    [Fact]
    public async Task A_user_without_permission_to_put_a_failed_message_back_does_not_remove_it()
    {
        await DeclareAsync(_queue, []);
        await DeclareAsync(Failed, [new("x-delivery-limit", 0)]);
        await using TestService shop =
            await StartAsync(bus => bus.Broker = broker.AddressOf(RabbitMqServer.UserWithoutMoving));
        await SendAsync(Failed, 1);

        await Assert.ThrowsAnyAsync<OperationInterruptedException>(() => ReadAsync(shop));

        Assert.Equal(1u, await _channel.MessageCountAsync(Failed, TestToken));
    }

    [Fact]
    public async Task Messages_wait_for_room_in_the_failed_queue_and_others_are_handled_meanwhile()
    {
        await DeclareAsync(_queue, []);
        await DeclareSmallAsync(Failed);
        await FillAsync(Failed);
        await using TestService shop = await StartAsync();
        HandlerCallRecorder callLog = shop.Get<HandlerCallRecorder>();
        Guid[] sent = await SendAsync(_queue, Messages);
        await Poll.UntilAsync(
            "more moves than the limit", () => _clock.Pauses > Messages * Looks || callLog.Lines.Length > Messages);
        Assert.Equal(Messages, callLog.Lines.Length);
        await shop.WaitForHealthAsync(HealthStatus.Unhealthy, Failed);

        shop.Get<Bank>().Repair();
        await SendAsync(_queue, 1);
        await Poll.UntilAsync("the next message", () => callLog.Lines.Length > Messages);
        for (int filler = 0; filler <= Messages; filler++)
            await _channel.BasicGetAsync(Failed, autoAck: true, TestToken);

        await Poll.UntilAsync(
            "all messages have moved", async () => await _channel.MessageCountAsync(Failed, TestToken) >= Messages);
        await shop.WaitForHealthAsync(HealthStatus.Healthy);
        IReadOnlyList<FailedDelivery> failed = await shop.Get<IFailedDeliveries>().GetFailedAsync(50, TestToken);
        Assert.Equal(sent.Order(), failed.Select(message => message.Id).Order());
        Assert.All(failed, message => Assert.Contains("is closed", message.LastError, StringComparison.Ordinal));
        Assert.Equal(Messages + 1, callLog.Lines.Length);
    }

    [Fact]
    public async Task A_message_is_still_retried_if_its_retry_delay_queue_is_full()
    {
        await DeclareAsync(_queue, []);
        await DeclareAsync(Failed, []);
        await DeclareSmallAsync($"{_queue}.retry.60s");
        await FillAsync($"{_queue}.retry.60s");
        await using TestService shop = await StartAsync(bus => bus.RetryDelays = [TimeSpan.FromMinutes(1)]);
        HandlerCallRecorder callLog = shop.Get<HandlerCallRecorder>();

        Guid[] sent = await SendAsync(_queue, 1);

        await Poll.UntilAsync("the message has failed", async () =>
            callLog.Lines.Length > 2 || await _channel.MessageCountAsync(Failed, TestToken) == 1);
        Assert.Equal(2, callLog.Lines.Length);
        Assert.Equal(sent, await ReadAsync(shop));
    }

    // A different maximum makes the service read the queue again.
    private static async Task LookAsync(TestService shop)
    {
        for (int max = 1; max <= Looks; max++)
            await shop.Get<IFailedDeliveries>().GetFailedAsync(max, TestToken);
    }

    private static async Task<Guid[]> ReadAsync(TestService shop) =>
        [.. (await shop.Get<IFailedDeliveries>().GetFailedAsync(50, TestToken)).Select(message => message.Id)];

    private async Task<TestService> StartAsync(
        Action<RabbitMqOptions>? configure = null, Action<IServiceCollection>? more = null)
    {
        await _channel.ExchangeDeclareAsync(_queue, ExchangeType.Topic, durable: true, cancellationToken: TestToken);
        TestService shop = await TestService.StartAsync(
            broker,
            bus =>
            {
                (bus.RetryDelays, bus.DeclaresTopology) = ([], false);
                configure?.Invoke(bus);
            },
            services =>
            {
                services.AddSingleton(new Bank { Failures = int.MaxValue }).AddSingleton<TimeProvider>(_clock);
                more?.Invoke(services);
            },
            _queue);
        await shop.WaitForHealthAsync(HealthStatus.Healthy);
        return shop;
    }

    private Task DeclareSmallAsync(string queue) =>
        DeclareAsync(queue, [new(Headers.XMaxLength, Messages), new(Headers.XOverflow, "reject-publish")]);

    private async Task DeclareAsync(string queue, KeyValuePair<string, object?>[] arguments) =>
        await _channel.QueueDeclareAsync(
            queue,
            durable: true,
            exclusive: false,
            autoDelete: false,
            new Dictionary<string, object?>(arguments, StringComparer.Ordinal) { [Headers.XQueueType] = "quorum" },
            cancellationToken: TestToken);

    // A quorum queue accepts one message more than its limit.
    private async Task FillAsync(string queue) => await SendAsync(queue, Messages + 1);

    private async Task<Guid[]> SendAsync(string queue, int count)
    {
        Guid[] ids = [.. Enumerable.Range(0, count).Select(_ => Guid.NewGuid())];
        foreach (Guid id in ids)
        {
            BasicProperties properties = new() { MessageId = $"{id}", Type = "bank.paid" };
            await _channel.BasicPublishAsync(
                "", queue, mandatory: true, properties, """{"orderId":7}"""u8.ToArray(), TestToken);
        }

        return ids;
    }

    /// <summary>Counts the one-second delays, and shortens them.</summary>
    private sealed class ShortDelayClock : TimeProvider
    {
        private int _pauses;

        internal int Pauses => Volatile.Read(ref _pauses);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime != TimeSpan.FromSeconds(1))
                return base.CreateTimer(callback, state, dueTime, period);
            Interlocked.Increment(ref _pauses);
            return base.CreateTimer(callback, state, TimeSpan.FromMilliseconds(50), period);
        }
    }

    private sealed class NoReceiver : IMessageReceiver
    {
        public IReadOnlyCollection<IncomingMessage> Messages => [];

        public ValueTask<CatgaResult<Unit>> ReceiveAsync(
            MessageEnvelope envelope, MessageDelivery delivery, CancellationToken cancellationToken = default) =>
            throw new NotSupportedException();
    }
}
