using System.Net;
using System.Text.Json;
using Catga.AspNetCore;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Catga.AspNetCore.Tests;

/// <summary>Compares values from the route and the query with those that ASP.NET Core itself reads.</summary>
public sealed class RouteAndQueryParsingTests(RouteAndQueryParsingTests.Endpoints endpoints) : IClassFixture<RouteAndQueryParsingTests.Endpoints>
{
    [Theory]
    [InlineData("1")]
    [InlineData("x")]
    [InlineData("1?number=5")]
    [InlineData("1?number=5&number=6")]
    [InlineData("1?number=99999999999")]
    [InlineData("1?text=")]
    [InlineData("1?text=%20a%20&text=b")]
    [InlineData("1?numbers=1&numbers=2")]
    [InlineData("1?numbers=")]
    [InlineData("1?gaps=1&gaps=")]
    [InlineData("1?words=a&words=b")]
    [InlineData("1?color=Red")]
    [InlineData("1?color=1")]
    [InlineData("1?color=blue")]
    [InlineData("1?price=1.5")]
    [InlineData("1?isNew=True")]
    [InlineData("1?isNew=1")]
    [InlineData("1?date=2026-01-02T03:04:05")]
    [InlineData("1?date=2026-01-02T03:04:05Z")]
    [InlineData("1?date=2026-01-02T03:04:05%2B02:00")]
    [InlineData("1?moment=2026-01-02T03:04:05")]
    [InlineData("1?moment=2026-01-02T03:04:05%2B02:00")]
    [InlineData("1?day=2026-01-02&time=03:04")]
    [InlineData("1?key=d2719b1e-9d8b-4f2e-8a53-1f8e2c3b4a5d")]
    [InlineData("1?link=shop/tea")]
    [InlineData("1?thing=T7")]
    public async Task Text_is_read_as_in_minimal_apis(string path)
    {
        Answer ours = await endpoints.Server.SendAsync("GET", $"/ours/{path}");
        Answer theirs = await endpoints.Server.SendAsync("GET", $"/theirs/{path}");

        Assert.Equal(theirs.Status, ours.Status);
        if (ours.Status == HttpStatusCode.OK)
            Assert.Equal(theirs.Text, ours.Text);
    }

    public sealed record Texts(
        int Id, int? Number, string? Text, int[]? Numbers, int?[]? Gaps, string[] Words, Color? Color, decimal? Price,
        bool? IsNew, DateTime? Date, DateTimeOffset? Moment, DateOnly? Day, TimeOnly? Time, Guid? Key, Uri? Link,
        ThingId? Thing) : IQuery<JsonElement>;

    internal sealed class TextsHandler : IRequestHandler<Texts, JsonElement>
    {
        public ValueTask<CatgaResult<JsonElement>> HandleAsync(Texts request, CancellationToken cancellationToken) =>
            new(JsonSerializer.SerializeToElement(request, JsonSerializerOptions.Web));
    }

    public sealed class Endpoints : IAsyncLifetime
    {
        internal KestrelTestApplication Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Server = await KestrelTestApplication.StartAsync(app =>
        {
            app.MapGet<Texts>("/ours/{id}");
            app.MapGet("/theirs/{id}", ([AsParameters] Texts texts) => texts);
        });

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }
}
