using System.Text.Json.Nodes;
using Catga.Dashboard.Tests.Browsing;
using Catga.Outbox;
using Catga.TestKit.Waiting;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Catga.Dashboard.Tests.Endpoints;

/// <summary>The outbox is so large that counting takes time. Each snapshot comes from a newly opened page.</summary>
[Collection(DashboardTestApplication.Collection)]
public sealed class SlowOutboxCountTests : IAsyncLifetime
{
    private readonly FakeTimeProvider _clock = new();
    private readonly HttpClient _http = new();
    private readonly LargeOutbox _outbox = new();
    private WebApplication _application = null!;

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        WebApplicationBuilder builder =
            WebApplication.CreateBuilder(["--environment=Development", "--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<TimeProvider>(_clock).AddSingleton<IOutboxOperations>(_outbox)
            .AddRequestHandler<Weld, Unit, WeldHandler>();
        _application = builder.Build();
        _application.MapCatgaDashboard();
        await _application.StartAsync(TestToken);
        _http.BaseAddress = new(_application.Urls.Single());
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        return _application.DisposeAsync();
    }

    [Fact]
    public async Task All_pages_share_a_count_that_is_cached_for_ten_times_its_duration_or_until_an_action()
    {
        _outbox.Counting = _ =>
        {
            _clock.Advance(TimeSpan.FromMilliseconds(400));
            return Task.CompletedTask;
        };
        await AwaitCountAsync(1);
        _clock.Advance(TimeSpan.FromSeconds(1));
        await AwaitCountAsync(2);

        _clock.Advance(TimeSpan.FromSeconds(4));
        int kept = (int)(await ReadAsync())["outbox"]!["pending"]!;
        _clock.Advance(TimeSpan.FromSeconds(1));
        await AwaitCountAsync(3);
        (await _http.PostAsync("/catga/dashboard/lists/outbox/retry?state=failed", content: null, TestToken)).Dispose();

        Assert.Equal(2, kept);
        await AwaitCountAsync(4);
    }

    [Fact]
    public async Task A_count_that_never_completes_is_shown_as_unknown_and_then_as_a_failure()
    {
        TaskCompletionSource answer = new();
        _outbox.Counting = _ => answer.Task;

        JsonNode first = await ReadWhileTimePassesAsync();
        _clock.Advance(TimeSpan.FromSeconds(10));
        JsonNode later = await ReadWhileTimePassesAsync();
        answer.SetResult();

        Assert.Equal("outbox", (string?)Assert.Single(first["unknown"]!.AsArray()));
        Assert.Null(first["outbox"]);
        Assert.Contains("No response", (string?)later["outboxFailure"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_count_is_canceled_when_the_application_stops()
    {
        TaskCompletionSource<CancellationToken> counting = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _outbox.Counting = token =>
        {
            counting.TrySetResult(token);
            return Task.Delay(Timeout.InfiniteTimeSpan, token);
        };
        Task<HttpResponseMessage> page = _http.GetAsync("/catga/dashboard/events", TestToken);
        CancellationToken count = await counting.Task.WaitAsync(TestToken);
        Assert.False(count.IsCancellationRequested);

        await _application.StopAsync(TestToken);
        (await page).Dispose();

        await Poll.UntilAsync("the cancellation", () => count.IsCancellationRequested);
    }

    private Task AwaitCountAsync(int count) => Poll.UntilAsync(
        "the next count", async () => (int?)(await ReadAsync())["outbox"]?["pending"] == count);

    private async Task<JsonNode> ReadWhileTimePassesAsync()
    {
        Task<JsonNode> snapshot = ReadAsync();
        await Poll.UntilAsync("a snapshot", () =>
        {
            _clock.Advance(TimeSpan.FromMilliseconds(100));
            return Task.FromResult(snapshot.IsCompleted);
        });
        return await snapshot;
    }

    private async Task<JsonNode> ReadAsync()
    {
        using StreamReader events = new(await _http.GetStreamAsync("/catga/dashboard/events", TestToken));
        return JsonNode.Parse((await events.ReadLineAsync(TestToken))!["data: ".Length..])!;
    }

    /// <summary>Reports the number of times it was counted as its number of messages.</summary>
    private sealed class LargeOutbox : IOutboxOperations
    {
        private int _counts;

        public Func<CancellationToken, Task> Counting { get; set; } = _ => Task.CompletedTask;

        public async ValueTask<OutboxStatus> GetStatusAsync(CancellationToken cancellationToken = default)
        {
            await Counting(cancellationToken);
            return new() { Pending = ++_counts, Dead = 0 };
        }

        public ValueTask<IReadOnlyList<OutboxMessage>> GetDeadAsync(
            int max, CancellationToken cancellationToken = default) => new([]);

        public ValueTask<CatgaResult<Unit>> ReplayAsync(
            Guid messageId, CancellationToken cancellationToken = default) => new(CatgaResult.Success());

        public ValueTask<CatgaResult<Unit>> DiscardAsync(
            Guid messageId, CancellationToken cancellationToken = default) => new(CatgaResult.Success());
    }
}
