using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Mvc;

namespace Catga.AspNetCore.Tests;

/// <summary>Checks text values that ASP.NET Core misinterprets or cannot parse.</summary>
public sealed class AmbiguousRouteAndQueryValueTests(AmbiguousRouteAndQueryValueTests.Endpoints endpoints) : IClassFixture<AmbiguousRouteAndQueryValueTests.Endpoints>
{
    [Theory]
    [InlineData("price=1,5")]
    [InlineData("price=1,500")]
    [InlineData("price=1&price=5")]
    [InlineData("weight=1,5")]
    [InlineData("weight=1e999")]
    [InlineData("stage=99")]
    [InlineData("stage=Draft,Sent")]
    [InlineData("stage=Draft&stage=Sent")]
    [InlineData("stages=99")]
    [InlineData("rights=8")]
    [InlineData("day=01.02.2026")]
    [InlineData("day=01/02/2026")]
    [InlineData("date=01-02-26")]
    [InlineData("date=1.5")]
    [InlineData("date=10:30")]
    [InlineData("moment=01.02.2026 10:00 GMT")]
    [InlineData("duration=36:00:00")]
    public async Task Ambiguous_text_is_rejected_with_the_parameter_name(string query) =>
        Assert.Equal($"400 {query.Split('=')[0]}", BoundValueFormatter.In(await SendAsync(query)));

    [Theory]
    [InlineData("price=1,500.25", "1500.25")]
    [InlineData("price=", "null")]
    [InlineData("stage=2", "2")]
    [InlineData("stages=Draft,Sent&stages=paid", "[1,2,3]")]
    [InlineData("rights=Read,Write", "3")]
    [InlineData("rights=Read&rights=Write", "3")]
    [InlineData("rights=0", "0")]
    [InlineData("day=2026/01/02", "\"2026-01-02\"")]
    [InlineData("day=12/25/2026", "\"2026-12-25\"")]
    [InlineData("date=2026-01-02T03:04", "\"2026-01-02T03:04:00\"")]
    [InlineData("date=Fri, 02 Jan 2026 03:04:05 GMT", "\"2026-01-02T03:04:05Z\"")]
    [InlineData("duration=1.12:00:00", "\"1.12:00:00\"")]
    [InlineData("isNew=on", "true")]
    [InlineData("ids=1&ids=2", "[1,2]")]
    public async Task Unambiguous_text_is_bound(string query, string value)
    {
        Answer answer = await SendAsync(query);

        Assert.Equal(HttpStatusCode.OK, answer.Status);
        Assert.Equal(value, answer.Json.GetProperty(query.Split('=')[0]).GetRawText());
    }

    [Fact]
    public async Task A_value_goes_only_to_the_member_that_has_its_name_in_the_query()
    {
        Answer answer = await SendAsync("name=Ann");

        Assert.Equal("Ann", answer.Json.GetProperty("customer").GetString());
        Assert.Null(answer.Json.GetProperty("name").GetString());
    }

    private Task<Answer> SendAsync(string query) => endpoints.Server.SendAsync("GET", $"/bills?{query}");

    public enum Stage
    {
        None,
        Draft,
        Sent,
        Paid,
    }

    [Flags]
    public enum Rights
    {
        None = 0,
        Read = 1,
        Write = 2,
    }

    public sealed record FindBills(
        decimal? Price, double? Weight, Stage? Stage, Stage[] Stages, Rights? Rights, DateOnly? Day, DateTime? Date,
        DateTimeOffset? Moment, TimeSpan? Duration, bool? IsNew, [FromQuery(Name = "q")] string? Name,
        [FromQuery(Name = "name")] string? Customer) : IQuery<JsonElement>
    {
        public IReadOnlySet<int>? Ids { get; init; }
    }

    internal sealed class FindBillsHandler : IRequestHandler<FindBills, JsonElement>
    {
        public ValueTask<CatgaResult<JsonElement>> HandleAsync(
            FindBills request, CancellationToken cancellationToken) =>
            BoundValueFormatter.AsJson(request);
    }

    public sealed class Endpoints : IAsyncLifetime
    {
        internal KestrelTestApplication Server { get; private set; } = null!;

        public async ValueTask InitializeAsync() =>
            Server = await KestrelTestApplication.StartAsync(app => app.MapGet<FindBills>("/bills"));

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }
}
