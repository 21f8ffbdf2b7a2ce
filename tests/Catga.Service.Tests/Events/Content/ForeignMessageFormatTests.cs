using System.Globalization;
using Catga.Cluster;
using Catga.Messaging;
using Catga.Service.Tests.Events.Shop;

namespace Catga.Service.Tests.Events.Content;

/// <summary>Tests messages in the formats that libraries for other languages write.</summary>
public sealed class ForeignMessageFormatTests(TestDatabaseFixture databases)
{
    [Theory]
    [InlineData("""{"order_id":7,"customer_name":"Zoë","state":1}""")]
    [InlineData("""{"order-id":"7","CUSTOMER_NAME":"Zo\u00eb","state":"InTransit"}""")]
    [InlineData("\uFEFF{\"orderId\":7.0,\"customerName\":\"Zoë\",\"state\":\"IN_TRANSIT\"}")]
    [InlineData("""{"order_id":8,"orderId":7,"customerName":"Zoë","state":"in-transit","more":[1]}""")]
    public async Task Names_and_values_in_foreign_formats_are_converted_correctly(string content) =>
        Assert.Equal(new Shipped(7, "Zoë", ParcelState.InTransit), await ReceiveAsync(content));

    [Theory]
    [InlineData("\"2026-03-01T12:30:15.250+00:00\"")]
    [InlineData("\"2026-03-01 12:30:15.250000+00:00\"")]
    [InlineData("\"2026-03-01T12:30:15.250Z\"")]
    [InlineData("\"2026-03-01T12:30:15.250+0000\"")]
    [InlineData("\"2026-03-01T12:30:15.250000000Z[UTC]\"")]
    [InlineData("1772368215.250000000")]
    [InlineData("1772368215250")]
    public async Task A_time_in_UTC_arrives_in_UTC(string time)
    {
        Shipped shipped = await ReceiveAsync($$"""{"order_id":7,"customer_name":"Zoë","state":1,"sent_at":{{time}}}""");

        Assert.Equal("2026-03-01T12:30:15.2500000Z", shipped.SentAt?.ToString("O", CultureInfo.InvariantCulture));
    }

    [Fact]
    public async Task The_members_of_list_items_are_converted_too()
    {
        Shipped shipped = await ReceiveAsync(
            """
            {"order_id":7,"customer_name":42,"state":0,
             "lines":[{"item_id":"0f8fad5bd9cb469fa16570867728950e","best_before":[2027,1,31]}]}
            """);

        Assert.Equal("42", shipped.CustomerName);
        Assert.Equal([new(Guid.Parse("0f8fad5b-d9cb-469f-a165-70867728950e"), new(2027, 1, 31))], shipped.Lines!);
    }

    [Theory]
    [InlineData("{}", "none of the members of Shipped: orderId, customerName")]
    [InlineData("""{"pattern":"shipped","data":{"orderId":7}}""", "They are nested in 'data'")]
    [InlineData("""{"orderId":7,"customerName":"Zoë","state":"LOST"}""", "$.state")]
    [InlineData("""{"orderId":7.5,"customerName":"Zoë","state":1}""", "$.orderId")]
    [InlineData("""{"orderId":7,"customerName":"Zoë","state":1,"sentAt":20260301}""", "$.sentAt")]
    [InlineData("""{"orderId":7,"customerName":"Zoë","state":1,"sentAt":"03/01/2026"}""", "$.sentAt")]
    [InlineData("""{"customerName":"Zoë","state":1}""", "$.orderId is missing.")]
    [InlineData("""{"orderId":7,"customerName":null,"state":1}""", "$.customerName is null.")]
    [InlineData("""{"orderId":7,"customerName":"Zoë","state":9}""", "$.state has a number that ParcelState does not define.")]
    public async Task Content_that_does_not_fit_is_refused_with_the_name_of_the_member(string content, string expected) =>
        Assert.Contains(expected, (await Assert.ThrowsAsync<UndeliverableMessageException>(() => ReceiveAsync(content))).Message);

    [Fact]
    public async Task A_timestamp_in_the_Python_format_can_be_saved_on_PostgreSQL()
    {
        await using EventTestApplication shop = await new EventTestApplication
        {
            Script = call => call.Get<ShopContext>().Database.ExecuteSqlAsync(
                $"""UPDATE "CatgaReplies" SET "ExpiresAt" = {((Shipped)call.Message).SentAt}""", call.Cancelled),
        }.StartAsync(services => services.AddDatabase(databases.Create(isPostgres: true))
            .AddMessageReceiver().AddNotificationHandler<Shipped, First<Shipped>>());

        CatgaResult<Unit> result = await shop.ReceiveAsync(
            Shipped.Name, """{"orderId":7,"customerName":"Zoë","state":1,"sentAt":"2026-03-01T12:30:15+00:00"}""");

        Assert.True(result.IsSuccess);
    }

    private static Task<EventTestApplication> StartAsync(Action<Shipped> receive) => new EventTestApplication
    {
        Script = call =>
        {
            receive((Shipped)call.Message);
            return Task.CompletedTask;
        },
    }.StartAsync(services => services.AddMessageReceiver().AddNotificationHandler<Shipped, First<Shipped>>());

    private static async Task<Shipped> ReceiveAsync(string content)
    {
        Shipped? received = null;
        await using EventTestApplication shop = await StartAsync(message => received = message);
        _ = (await shop.ReceiveAsync(Shipped.Name, content)).GetValueOrThrow();
        return received!;
    }
}

internal enum ParcelState
{
    Packed,
    InTransit,
}

[FromBus]
[MessageName(Name)]
internal sealed record Shipped(
    int OrderId, string CustomerName, ParcelState State, DateTime? SentAt = null, IReadOnlyList<Line>? Lines = null)
    : INotification
{
    internal const string Name = "parcels.shipped";
}

internal sealed record Line(Guid ItemId, DateOnly BestBefore);
