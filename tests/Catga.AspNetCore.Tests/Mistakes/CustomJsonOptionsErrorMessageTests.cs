using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Catga.AspNetCore.Tests.Mistakes;

/// <summary>Checks that explanations follow the options of the application.</summary>
public sealed partial class CustomJsonOptionsErrorMessageTests(CustomJsonOptionsErrorMessageTests.Endpoints endpoints) : IClassFixture<CustomJsonOptionsErrorMessageTests.Endpoints>
{
    [Theory]
    [InlineData("""{"name":"Ann","color":"Blue"}""", "color must be one of \"RED\", \"GREEN\".")]
    [InlineData("""{"name":"Ann","day":"2026-02-01"}""", "day must be a valid DateOnly.")]
    [InlineData("""{"name":"Ann","born":"2026-02-01"}""", "born must be a valid DateOnly.")]
    [InlineData("""{"name":"Ann","floor":"2"}""", "floor must be a whole number from 0 to 255 with no decimal point, such as 5, without quotes.")]
    [InlineData("""{"name":"Ann","is_paid":"yes"}""", "is_paid must be true or false, without quotes.")]
    [InlineData("""{"name":"Ann","name":"Bob"}""", "name is specified more than once. Send only one value.")]
    [InlineData("""{"name":"Ann","guest":{"years":5}}""", "guest.years is not a member of the request. The valid names are name, age, is_adult.")]
    public async Task The_expected_format_follows_the_JSON_options(string body, string cause)
    {
        foreach (string path in new[] { "/bookings", "/bookings/7", "/custom" })
            Assert.Equal($"400 {cause}", CommonRequestErrorTests.CauseOf(await endpoints.Server.SendAsync("POST", path, body)));
    }

    [Theory]
    [InlineData("/bookings", "415 The Content-Type 'text/plain' is not supported. Send the body with Content-Type: application/json.")]
    [InlineData("/explained", "415 Send JSON.")]
    public async Task Status_code_pages_get_the_explanation_unless_the_application_has_its_own(string path, string cause)
    {
        using StringContent content = new("{}", mediaType: new("text/plain"));

        Answer answer = await endpoints.Server.SendAsync("POST", path, content);

        Assert.Equal(cause, CommonRequestErrorTests.CauseOf(answer));
    }

    [Fact]
    public async Task A_duration_without_a_unit_is_refused_if_its_warning_is_an_error() => Assert.Equal(
        "400 span must be a duration in the format hh:mm:ss or days.hh:mm:ss, such as 01:30:00.",
        CommonRequestErrorTests.CauseOf(await endpoints.Server.SendAsync("GET", "/floors/1?span=5")));

    public sealed class Endpoints : IAsyncLifetime
    {
        internal KestrelTestApplication Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Server = await KestrelTestApplication.StartAsync(
            app =>
            {
                ((WebApplication)app).UseStatusCodePages();
                app.MapPost<Book>("/bookings");
                app.MapPost<Book>("/bookings/{id}");
                app.MapPost<Book>("/explained");
                app.MapPost("/custom", (Book book) => book);
                app.MapGet<FindBookings>("/floors/{floor}");
            },
            services => services
                .AddProblemDetails(options => options.CustomizeProblemDetails = problem =>
                    problem.ProblemDetails.Detail ??= problem.HttpContext.Request.Path == "/explained" ? "Send JSON." : null)
                .ConfigureHttpJsonOptions(options => Configure(options.SerializerOptions)));

        public ValueTask DisposeAsync() => Server.DisposeAsync();

        private static void Configure(JsonSerializerOptions json)
        {
            json.TypeInfoResolverChain.Insert(0, BookingJson.Default);
            json.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower;
            json.NumberHandling = JsonNumberHandling.Strict;
            json.UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow;
            json.AllowDuplicateProperties = false;
            json.Converters.Add(new JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseUpper));
            json.Converters.Add(new DottedDateConverter());
        }
    }

    // A Native AOT application has only generated contracts.
    [JsonSerializable(typeof(Book))]
    private sealed partial class BookingJson : JsonSerializerContext;
}
