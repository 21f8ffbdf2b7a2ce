using System.Net;
using System.Text.Json;
using Catga.Messaging;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Catga.Dashboard.Tests.Endpoints;

[Collection(DashboardTestApplication.Collection)]
public sealed class DashboardEndpointTests(OpenDashboard dashboard) : IClassFixture<OpenDashboard>
{
    private const string Replay = "/catga/dashboard/lists/outbox/retry?state=failed";

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    private HttpClient Http => dashboard.Application.Http;

    [Theory]
    [InlineData("cross-site", "https://evil.example", HttpStatusCode.Forbidden)]
    [InlineData("same-site", "https://other.example.com", HttpStatusCode.Forbidden)]
    [InlineData(null, "https://evil.example", HttpStatusCode.Forbidden)]
    [InlineData(null, "null", HttpStatusCode.Forbidden)]
    [InlineData("same-origin", "http://{host}", HttpStatusCode.OK)]
    [InlineData(null, "http://{host}", HttpStatusCode.OK)]
    [InlineData(null, null, HttpStatusCode.OK)]
    public async Task Buttons_work_only_on_the_page_itself(string? site, string? origin, HttpStatusCode expected)
    {
        using HttpRequestMessage request = new(HttpMethod.Post, Replay);
        if (site is not null)
            request.Headers.Add("Sec-Fetch-Site", site);
        if (origin is not null)
            request.Headers.Add("Origin", origin.Replace("{host}", Http.BaseAddress!.Authority));

        using HttpResponseMessage response = await Http.SendAsync(request, TestToken);

        Assert.Equal(expected, response.StatusCode);
    }

    [Theory]
    [InlineData("discard")]
    [InlineData("discard?state=all")]
    [InlineData("discard?state=waiting")]
    [InlineData("discard?state=0")]
    [InlineData("erase?state=failed")]
    [InlineData("discard?state=failed&txet=Ann")]
    [InlineData("discard?state=failed&text=Ann&text=Bob")]
    [InlineData("discard?state=failed&text=%20")]
    [InlineData("discard?state=failed&batch=12")]
    [InlineData("discard?state=failed&id=12")]
    [InlineData("discard?state=failed&queue=mail")]
    public async Task An_invalid_search_is_rejected_instead_of_matching_everything(string request)
    {
        using HttpResponseMessage response =
            await Http.PostAsync($"/catga/dashboard/lists/outbox/{request}", content: null, TestToken);

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
    }

    [Fact]
    public async Task Without_the_message_broker_a_button_says_why_it_does_nothing()
    {
        using HttpResponseMessage response = await Http.PostAsync("/catga/dashboard/lists/received/retry?state=failed", content: null, TestToken);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, response.StatusCode);
        Assert.Equal(NoBroker.Reason, await response.Content.ReadAsStringAsync(TestToken));
    }

    [Fact]
    public async Task The_stream_describes_the_cluster()
    {
        using Stream stream = await Http.GetStreamAsync("/catga/dashboard/events", TestToken);
        using StreamReader reader = new(stream);
        JsonElement snapshot = JsonElement.Parse((await reader.ReadLineAsync(TestToken))!["data: ".Length..]);
        JsonElement member = Assert.Single(snapshot.GetProperty("members").EnumerateArray());

        Assert.Equal("Leader", member.GetProperty("role").GetString());
        Assert.Equal(snapshot.GetProperty("leader").GetString(), member.GetProperty("name").GetString());
        Assert.Equal(0, snapshot.GetProperty("locks").GetArrayLength());
        Assert.Equal(0, snapshot.GetProperty("deadLetters").GetArrayLength());
        Assert.Equal(0, snapshot.GetProperty("requests").GetProperty("perSecond").GetDouble());
    }
}

/// <summary>An application in Development, where everybody can open the page.</summary>
public sealed class OpenDashboard : IAsyncLifetime
{
    internal DashboardTestApplication Application { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Application = await DashboardTestApplication.StartAsync(
        "Development",
        configure: services => services
            .AddSingleton<TimeProvider>(new FakeTimeProvider()) // With a stopped clock, the page waits for every response.
            .AddSingleton<IFailedDeliveries, NoBroker>());

    public ValueTask DisposeAsync() => Application.DisposeAsync();
}

/// <summary>A broker that does not respond.</summary>
internal sealed class NoBroker : IFailedDeliveries
{
    internal const string Reason = "The broker does not answer.";

    public ValueTask<int> CountAsync(CancellationToken cancellationToken = default) =>
        throw new BusUnavailableException(Reason);

    public ValueTask<IReadOnlyList<FailedDelivery>> GetFailedAsync(
        int max, CancellationToken cancellationToken = default) => throw new BusUnavailableException(Reason);

    public ValueTask<int> SendAgainAsync(int max = int.MaxValue, CancellationToken cancellationToken = default) =>
        throw new BusUnavailableException(Reason);

    public ValueTask<CatgaResult<Unit>> SendAgainAsync(Guid messageId, CancellationToken cancellationToken = default) =>
        throw new BusUnavailableException(Reason);

    public ValueTask<CatgaResult<Unit>> DiscardAsync(Guid messageId, CancellationToken cancellationToken = default) =>
        throw new BusUnavailableException(Reason);

    public ValueTask<int> DiscardAllAsync(CancellationToken cancellationToken = default) =>
        throw new BusUnavailableException(Reason);
}
