using System.Net;
using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Catga.AspNetCore.Tests;

/// <summary>Checks that stream requests return server-sent events.</summary>
public sealed class ServerSentEventTests(ServerSentEventTests.Endpoints endpoints) : IClassFixture<ServerSentEventTests.Endpoints>
{
    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("/items/2", """data: {"id":1,"name":"tea"}""")]
    [InlineData("/events", "id: 7")]
    public async Task Items_are_written_as_in_minimal_apis(string path, string line)
    {
        Answer ours = await endpoints.Server.SendAsync("GET", path);
        Answer theirs = await endpoints.Server.SendAsync("GET", $"/theirs{path}");

        Assert.Equal("text/event-stream", ours.Type?.MediaType);
        Assert.Contains(line, ours.Text, StringComparison.Ordinal);
        Assert.Equal(theirs.Text, ours.Text);
    }

    [Theory]
    [InlineData("/items/x", HttpStatusCode.BadRequest)]
    [InlineData("/items/0", HttpStatusCode.NotFound)]
    public async Task An_error_before_the_first_item_has_its_status(string path, HttpStatusCode status) =>
        Assert.Equal(status, (await endpoints.Server.SendAsync("GET", path)).Status);

    [Fact]
    public async Task An_item_arrives_while_the_handler_runs_and_the_handler_ends_with_the_client()
    {
        using (Stream events = await endpoints.Server.Client.GetStreamAsync("/endless", TestToken))
        using (StreamReader reader = new(events))
            Assert.Equal("data: first", await reader.ReadLineAsync(TestToken));

        await endpoints.Ended.Task.WaitAsync(TimeSpan.FromMinutes(1), TestToken);
    }

    [Fact]
    public async Task The_document_describes_the_events()
    {
        OpenApiOperation watch = await endpoints.Server.DescriptionOfAsync("get", "/items/{count}");

        Assert.Equal(["path count"], watch.Parameters);
        Assert.Contains("data", watch.Response("200", "text/event-stream", "itemSchema").GetRawText(), StringComparison.Ordinal);
    }

    public sealed record WatchItems(int Count) : IStreamRequest<Item>;

    public sealed record WatchEvents : IStreamRequest<SseItem<Item>>;

    public sealed record WatchForever(HttpContext Context) : IStreamRequest<string>;

    internal sealed class WatchHandler :
        IStreamRequestHandler<WatchItems, Item>, IStreamRequestHandler<WatchEvents, SseItem<Item>>,
        IStreamRequestHandler<WatchForever, string>
    {
        public IAsyncEnumerable<Item> HandleAsync(WatchItems request, CancellationToken cancellationToken) =>
            AsyncEnumerable.Range(1, Math.Max(1, request.Count)).Select(id =>
                request.Count > 0 ? new Item(id, "tea") : throw new CatgaException(CatgaError.NotFound("item")));

        public IAsyncEnumerable<SseItem<Item>> HandleAsync(WatchEvents request, CancellationToken cancellationToken) =>
            AsyncEnumerable.Repeat(new SseItem<Item>(new(1, "tea"), "added") { EventId = "7" }, 1);

        public async IAsyncEnumerable<string> HandleAsync(
            WatchForever request, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            try
            {
                yield return "first";
                await Task.Delay(Timeout.Infinite, cancellationToken);
            }
            finally
            {
                request.Context.GetEndpoint()!.Metadata.GetRequiredMetadata<TaskCompletionSource>().SetResult();
            }
        }
    }

    public sealed class Endpoints : IAsyncLifetime
    {
        internal KestrelTestApplication Server { get; private set; } = null!;

        internal TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async ValueTask InitializeAsync() => Server = await KestrelTestApplication.StartAsync(app =>
        {
            app.MapGet<WatchItems>("/items/{count}");
            app.MapGet<WatchEvents>("/events");
            app.MapGet<WatchForever>("/endless").WithMetadata(Ended);
            app.MapGet("/theirs/items/{count}", (int count, ISender sender, CancellationToken cancellationToken) =>
                TypedResults.ServerSentEvents(sender.StreamAsync(new WatchItems(count), cancellationToken)));
            app.MapGet("/theirs/events", (ISender sender, CancellationToken cancellationToken) =>
                TypedResults.ServerSentEvents(sender.StreamAsync(new WatchEvents(), cancellationToken)));
        });

        public ValueTask DisposeAsync() => Server.DisposeAsync();
    }
}
