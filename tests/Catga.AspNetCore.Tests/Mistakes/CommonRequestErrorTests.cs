using System.Net;
using System.Text;
using Catga.TestKit.Logs;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Catga.AspNetCore.Tests.Mistakes;

/// <summary>Checks that each typical mistake is accepted correctly, or refused with its cause.</summary>
public sealed class CommonRequestErrorTests(CommonRequestErrorTests.Endpoints endpoints) : IClassFixture<CommonRequestErrorTests.Endpoints>
{
    private const string Whole = "a whole number from -2147483648 to 2147483647 with no decimal point, such as 5.";
    private const string Amount = "a number from -7.9e28 to 7.9e28 with no commas, such as 12.5.";
    private const string Text = "a string, such as \"text\".";
    private const string Moment = "a date and time in the format yyyy-MM-ddTHH:mm:ss with an optional Z or +hh:mm, such as \"2026-12-31T14:30:00Z\".";
    private const string Day = "a date in the format yyyy-MM-dd, such as \"2026-12-31\".";
    private const string Duration = "a duration in the format hh:mm:ss or days.hh:mm:ss, such as \"01:30:00\".";
    private const string Id = "a GUID with hyphens, such as \"3f2b8c1e-7a4d-4e9b-b6c5-0d1e2f3a4b5c\".";
    private const string Boolean = "true or false, without quotes.";
    private const string SendJson = "Send the body with Content-Type: application/json.";
    private const string SendForm = "Send the body with Content-Type: multipart/form-data or application/x-www-form-urlencoded.";

    // Catga reads the whole body, Catga reads each member, and ASP.NET Core reads the body.
    private static readonly string[] Paths = ["/bookings", "/bookings/7", "/custom"];

    private KestrelTestApplication Server => endpoints.Server;

    [Theory]
    [InlineData("count", "\"two\"", $"count must be {Whole}")]
    [InlineData("count", "12.0", $"count must be {Whole}")]
    [InlineData("count", "1.5", $"count must be {Whole}")]
    [InlineData("count", "3000000000", $"count must be {Whole}")]
    [InlineData("count", "\"\"", $"count must be {Whole}")]
    [InlineData("count", "null", $"count must not be null. It must be {Whole}")]
    [InlineData("floor", "-1", "floor must be a whole number from 0 to 255 with no decimal point, such as 5.")]
    [InlineData("price", "\"1,5\"", $"price must be {Amount}")]
    [InlineData("price", "\"$12\"", $"price must be {Amount}")]
    [InlineData("price", "1e99", $"price must be {Amount}")]
    [InlineData("weight", "\"2 kg\"", "weight must be a number from -1.7e308 to 1.7e308 with no commas, such as 12.5.")]
    [InlineData("isPaid", "\"true\"", $"isPaid must be {Boolean}")]
    [InlineData("isPaid", "1", $"isPaid must be {Boolean}")]
    [InlineData("customer", "\"3f2b8c1e7a4d4e9bb6c50d1e2f3a4b5c\"", $"customer must be {Id}")]
    [InlineData("customer", "\"\"", $"customer must be {Id}")]
    [InlineData("at", "\"2026-02-01 10:00\"", $"at must be {Moment}")]
    [InlineData("at", "\"2026-02-01T10:00:00+0100\"", $"at must be {Moment}")]
    [InlineData("at", "1769940000", $"at must be {Moment}")]
    [InlineData("until", "\"Sun, 01 Feb 2026 10:00:00 GMT\"", $"until must be {Moment}")]
    [InlineData("day", "\"01/02/2026\"", $"day must be {Day}")]
    [InlineData("day", "\"2026-02-30\"", $"day must be {Day}")]
    [InlineData("day", "\"2026-02-01T00:00:00Z\"", $"day must be {Day}")]
    [InlineData("time", "\"2:30 PM\"", "time must be a time in the format HH:mm:ss, such as \"14:30:00\".")]
    [InlineData("span", "\"PT1H\"", $"span must be {Duration}")]
    [InlineData("span", "90", $"span must be {Duration}")]
    [InlineData("color", "\"Green\"", "color must be one of 0 (Red), 1 (Green).")]
    [InlineData("meal", "\"lunch\"", "meal must be one of \"Breakfast\", \"half-board\".")]
    [InlineData("trim", "\"Blue\"", "trim must be one of \"Red\", \"Green\".")]
    [InlineData("extras", "[1,2]", "extras must be one of 0 (None), 1 (Parking), 2 (Sauna), or a combination such as 3 (Parking, Sauna).")]
    [InlineData("wing", "\"East\"", "wing must be a single character, such as \"A\".")]
    [InlineData("photo", "\"data:image/png;base64,AA==\"", "photo must be a Base64 string, such as \"dGV4dA==\".")]
    [InlineData("born", "\"2026-02-01\"", "born must be a valid DateOnly.")]
    [InlineData("voucher", "5", "voucher must be a valid Voucher.")]
    [InlineData("rooms", "5", $"rooms must be a JSON array in which each value is {Whole}")]
    [InlineData("rooms", "[1,\"x\"]", $"rooms[1] must be {Whole}")]
    [InlineData("rooms", "[null]", $"rooms[0] must not be null. It must be {Whole}")]
    [InlineData("guest", "\"Bob\"", "guest must be a JSON object with the members name, age, isAdult.")]
    [InlineData("guest", """{"name":5}""", $"guest.name must be {Text}")]
    [InlineData("guest", """{"name":"Bob"}""", $"guest.isAdult is missing. Send it in the JSON body. It must be {Boolean}")]
    [InlineData("others", """[{"name":"Bob","isAdult":true},{"AGE":"ten"}]""", $"others[1].AGE must be {Whole}")]
    [InlineData("beds", """{"king size":"one"}""", $"beds['king size'] must be {Whole}")]
    [InlineData("notes", """{"first":"quiet"}""", $"notes.first must be a string, such as \"text\", and its key must be {Whole}")]
    [InlineData("payment", "{}", "payment must be a JSON object whose $type is one of \"card\", \"cash\", as the first member.")]
    [InlineData("payment", """{"$type":"check"}""", "payment must be a JSON object whose $type is one of \"card\", \"cash\", as the first member.")]
    [InlineData("payment", """{"$type":"card","expires":"12/26"}""", $"payment.expires must be {Day}")]
    public async Task A_wrong_value_in_the_body_is_refused_with_the_expected_format(string name, string value, string cause)
    {
        // ASP.NET Core itself returns 500 for an abstract type without a discriminator.
        foreach (string path in value == "{}" ? Paths[..2] : Paths)
            Assert.Equal($"400 {cause}", CauseOf(await Server.SendAsync("POST", path, $$"""{"name":"Ann","{{name}}":{{value}}}""")));
    }

    [Theory]
    [InlineData("""{"nmae":"Ann"}""", $"name is missing. Send it in the JSON body. It must be {Text}")]
    [InlineData("""{"name":null}""", $"name must not be null. It must be {Text}")]
    [InlineData("""{"name":"Ann","guest":{"name":null}}""", $"guest.name must not be null. It must be {Text}")]
    [InlineData("""{"name":"Ann","price":1,5}""", "line 1, byte 25. '5' is an invalid start of a property name. Expected a '\"'.")]
    [InlineData("""{"name":"Ann",}""", "line 1, byte 15. The JSON object contains a trailing comma at the end.")]
    [InlineData("{'name':'Ann'}", "line 1, byte 2. ''' is an invalid start of a property name. Expected a '\"'.")]
    [InlineData("""{"name":"Ann","isPaid":True}""", "line 1, byte 24. 'T' is an invalid start of a value.")]
    [InlineData("name=Ann&password=secret", "line 1, byte 2. Text must be in double quotes, except for true, false and null.")]
    [InlineData(" ", "line 1, byte 2. The input does not contain any JSON tokens.")]
    [InlineData("""{"name":"Ann""", "Expected end of string, but instead reached end of data.")]
    [InlineData("""[{"name":"Ann"}]""", "The request body must be a JSON object.")]
    public async Task A_wrong_body_is_refused_with_its_cause(string body, string cause)
    {
        foreach (string path in Paths[..2])
        {
            Answer answer = await Server.SendAsync("POST", path, body);

            Assert.Equal(HttpStatusCode.BadRequest, answer.Status);
            Assert.EndsWith(cause, CauseOf(answer), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("first", $"floor must be {Whole}")]
    [InlineData("1?page=1.0", $"page must be {Whole}")]
    [InlineData("1?page=undefined", $"page must be {Whole}")]
    [InlineData("1?page=1&page=2", "page is specified more than once. Send only one value.")]
    [InlineData("1?price=1,5", $"price must be {Amount}")]
    [InlineData("1?isPaid=1", "isPaid must be true or false.")]
    [InlineData("1?customer=7", "customer must be a GUID with hyphens, such as 3f2b8c1e-7a4d-4e9b-b6c5-0d1e2f3a4b5c.")]
    [InlineData("1?day=01.02.2026", "day must be a date in the format yyyy-MM-dd, such as 2026-12-31.")]
    [InlineData("1?until=2026-02-01T10:00:00+01:00", "until must be a date and time in the format yyyy-MM-ddTHH:mm:ss with an optional Z or +hh:mm, such as 2026-12-31T14:30:00Z. In a URL, write the + of an offset as %2B.")]
    [InlineData("1?time=25:00", "time must be a time in the format HH:mm:ss, such as 14:30:00.")]
    [InlineData("1?span=5m", "span must be a duration in the format hh:mm:ss or days.hh:mm:ss, such as 01:30:00.")]
    [InlineData("1?span=36:00:00", "span must be a duration in the format hh:mm:ss or days.hh:mm:ss, such as 01:30:00.")]
    [InlineData("1?color=blue", "color must be one of Red, Green.")]
    [InlineData("1?extras=8", "extras must be one of None, Parking, Sauna, or a combination such as Parking, Sauna.")]
    [InlineData("1?rooms=1,2", $"Each item of rooms must be {Whole} To send several items, repeat the name for each one.")]
    [InlineData("1?after=x", "after must be a valid ThingId.")]
    public async Task A_wrong_value_in_the_URL_is_refused_with_the_expected_format(string url, string cause) =>
        Assert.Equal($"400 {cause}", CauseOf(await Server.SendAsync("GET", $"/floors/{url}")));

    [Fact]
    public async Task A_wrong_header_is_refused_with_the_expected_format() => Assert.Equal(
        $"400 X-Limit must be {Whole}", CauseOf(await Server.SendAsync("GET", "/floors/1", json: null, ("X-Limit", "all"))));

    [Theory]
    [InlineData("/sent?express=true", """{"name":"tea"}""", "X-Customer is missing. Send it as a header.")]
    [InlineData("/blocks", """{"rooms":[1]}""", $"The request body must be a JSON array in which each value is {Whole}")]
    [InlineData("/blocks", null, $"rooms is missing. Send it as the body. It must be a JSON array in which each value is {Whole}")]
    public async Task A_value_in_the_wrong_place_is_refused_with_the_right_one(string path, string? body, string cause) =>
        Assert.Equal($"400 {cause}", CauseOf(await Server.SendAsync("POST", path, body)));

    [Theory]
    [InlineData("/bookings", "application/x-www-form-urlencoded", $"415 The Content-Type 'application/x-www-form-urlencoded' is not supported. {SendJson}")]
    [InlineData("/bookings", null, $"415 The request has no Content-Type header. {SendJson}")]
    [InlineData("/bookings/7", "text/plain", $"415 The Content-Type 'text/plain' is not supported. {SendJson}")]
    [InlineData("/bookings/7", null, $"415 The request has no Content-Type header. {SendJson}")]
    [InlineData("/bookings", "application/json; charset=ansi", "415 The charset in the Content-Type 'application/json; charset=ansi' is not supported. Send the body in UTF-8, with charset=utf-8 or without a charset.")]
    [InlineData("/patches", "application/json", "415 The Content-Type 'application/json' is not supported. Send the body with Content-Type: application/merge-patch+json.")]
    [InlineData("/patches", null, "415 The request has no Content-Type header. Send the body with Content-Type: application/merge-patch+json.")]
    [InlineData("/profiles", "application/json", $"415 The Content-Type 'application/json' is not supported. {SendForm}")]
    [InlineData("/profiles", null, $"415 The request has no Content-Type header. {SendForm}")]
    [InlineData("/bookings", "application/json", "400 name is not valid UTF-8. Send the body in UTF-8, or add its charset to the Content-Type header.")]
    public async Task A_wrong_content_type_is_refused_with_the_right_one(string path, string? type, string cause)
    {
        foreach (string accept in new[] { "*/*", "text/html" })
        {
            using ByteArrayContent content = new(Encoding.Latin1.GetBytes("""{"name":"Zoë"}"""));
            if (type is not null)
                content.Headers.TryAddWithoutValidation("Content-Type", type);

            Assert.Equal(cause, CauseOf(await Server.SendAsync("POST", path, content, ("Accept", accept))));
        }
    }

    [Theory]
    [InlineData("/bookings", """{"NAME":"007"}""", "name", "007")]
    [InlineData("/bookings", """{"name":"1,5"}""", "name", "1,5")]
    [InlineData("/bookings", "\uFEFF{\"name\":\"Ann\"}\r\n", "name", "Ann")]
    [InlineData("/bookings", """{"name":"Ann","count":"2"}""", "count", "2")]
    [InlineData("/bookings", """{"name":"Ann","at":"2026-02-01"}""", "at", "2026-02-01T00:00:00")]
    [InlineData("/bookings", """{"name":"Ann","meal":"BREAKFAST"}""", "meal", "Breakfast")]
    [InlineData("/floors/1?name=007", null, "name", "007")]
    [InlineData("/floors/1?name=null", null, "name", "null")]
    [InlineData("/floors/1?color=green", null, "color", "1")]
    [InlineData("/floors/1?until=2026-02-01 10:00", null, "until", "2026-02-01T10:00:00+00:00")]
    [InlineData("/floors/1?customer=3f2b8c1e7a4d4e9bb6c50d1e2f3a4b5c", null, "customer", "3f2b8c1e-7a4d-4e9b-b6c5-0d1e2f3a4b5c")]
    [InlineData("/floors/1?rooms[]=1&rooms[]=2", null, "rooms", "[1,2]")]
    public async Task A_harmless_mistake_is_accepted(string url, string? body, string name, string value)
    {
        Answer answer = await Server.SendAsync(body is null ? "GET" : "POST", url, body);

        Assert.Equal(value, answer.Json.GetProperty(name).ToString());
    }

    [Theory]
    [InlineData("0", HttpStatusCode.OK)]
    [InlineData("5.00:00:00", HttpStatusCode.OK)]
    [InlineData("5", HttpStatusCode.BadRequest)]
    public async Task A_duration_needs_a_unit_unless_it_is_zero(string span, HttpStatusCode status) =>
        Assert.Equal(status, (await Server.SendAsync("GET", $"/floors/1?span={span}")).Status);

    /// <summary>Returns the status, and the only error or else the detail.</summary>
    internal static string CauseOf(Answer answer) => $"{answer.Status:D} " + (answer.Json.TryGetProperty("errors", out var errors)
        ? errors.EnumerateObject().Single().Value.EnumerateArray().Single()
        : answer.Json.GetProperty("detail"));

    public sealed class Endpoints : IAsyncLifetime
    {
        internal KestrelTestApplication Server { get; private set; } = null!;

        internal LogLineRecorder Log { get; } = new();

        public async ValueTask InitializeAsync() => Server = await KestrelTestApplication.StartAsync(
            app =>
            {
                app.MapPost<Book>("/bookings");
                app.MapPost<Book>("/bookings/{id}");
                app.MapPost("/custom", (Book book) => book);
                app.MapPost<Book>("/patches").Accepts<Book>("application/merge-patch+json");
                app.MapGet<FindBookings>("/floors/{floor}");
                app.MapPost<BlockRooms>("/blocks");
                app.MapPost<SendItem>("/sent");
                app.MapPost<SaveProfile>("/profiles").DisableAntiforgery();
            },
            services => services.AddLogging(logging => logging.AddProvider(Log).AddFilter("Catga", LogLevel.Warning)));

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }
}
