using Catga.Cluster;
using Catga.Messaging;
using Catga.Service.Tests.Events.Shop;

namespace Catga.Service.Tests.Events.Content;

/// <summary>Tests messages from other senders in a service that uses the one-call setup.</summary>
public sealed class StrictDeserializationTests(TestDatabaseFixture databases)
{
    [Fact]
    public async Task An_incomplete_message_is_refused_with_the_names_of_its_members()
    {
        await using EventTestApplication shop = await StartAsync();

        UndeliverableMessageException refusal = await Assert.ThrowsAsync<UndeliverableMessageException>(
            () => shop.ReceiveAsync(Shipped.Name, """{"customerName":null,"state":1}"""));

        Assert.Contains("$.customerName is null. $.orderId is missing.", refusal.Message);
        Assert.Empty(shop.CallLog);
    }

    [Fact]
    public async Task A_time_with_an_offset_is_converted_to_UTC()
    {
        await using EventTestApplication shop = await StartAsync();

        _ = await shop.ReceiveAsync(Shipped.Name, """{"orderId":7,"customerName":"Ann","state":1,"sent_at":"2026-03-01T13:30:00+01:00[Europe/Paris]"}""");

        Assert.Equal(["First", "2026-03-01T12:30:00.0000000Z"], shop.CallLog);
    }

    [Fact]
    public async Task Ambiguous_times_and_time_spans_are_rejected()
    {
        await using EventTestApplication shop = await new EventTestApplication().StartAsync(services =>
            services.AddNotificationHandler<Booked, First<Booked>>().UseShop(databases.Create()).AddMessageReceiver());

        UndeliverableMessageException refusal = await Assert.ThrowsAsync<UndeliverableMessageException>(
            () => shop.ReceiveAsync("booked", """{"from":"2026-03-01T12:30:00","length":"3600"}"""));

        Assert.Contains("$.from is a time without an offset. $.length is not a time span", refusal.Message);
    }

    private Task<EventTestApplication> StartAsync() => new EventTestApplication
    {
        Script = call =>
        {
            call.Get<EventTestApplication>().CallLog.Enqueue($"{((Shipped)call.Message).SentAt:O}");
            return Task.CompletedTask;
        },
    }.StartAsync(services =>
        services.AddNotificationHandler<Shipped, First<Shipped>>().UseShop(databases.Create()).AddMessageReceiver());

    [FromBus]
    [MessageName("booked")]
    internal sealed record Booked(DateTimeOffset From, TimeSpan Length) : INotification;
}
