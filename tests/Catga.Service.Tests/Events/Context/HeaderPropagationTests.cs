using System.Net;
using System.Text;
using Catga.AspNetCore;
using Catga.Cluster;
using Catga.Messaging;
using Catga.Service.Tests.Events.Shop;
using Microsoft.AspNetCore.Http;

namespace Catga.Service.Tests.Events.Context;

public sealed class HeaderPropagationTests(TestDatabaseFixture databases)
{
    [Fact]
    public async Task Only_registered_headers_and_ids_are_propagated_but_a_handler_can_read_all_headers()
    {
        List<string> seen = [];
        await using EventTestApplication shop = await new EventTestApplication
        {
            Script = call =>
            {
                seen.AddRange(call.Get<ReceivedMessage>().Envelope!.Headers.Keys
                    .Where(name => name != MessageHeaders.Redelivered).Select(name => $"{call.Handler} {name}"));
                if (call.Message is Placed)
                    call.Get<IOutbox>().Enqueue(new Billed(7));

                return Task.CompletedTask;
            },
        }.StartAsync(services => AddShop(services).AddNotificationHandler<Billed, Second<Billed>>());

        _ = (await ReceiveAsync(shop, new() { ["X-Tenant-Id"] = "acme", ["authorization"] = "secret" })).GetValueOrThrow();
        await shop.WaitForEmptyOutboxAsync();

        Assert.Equal(
            ["First X-Tenant-Id", "First authorization", "Second catga-conversation-id", "Second x-tenant-id"],
            seen.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Headers_over_the_size_limit_are_rejected_in_a_message_and_in_a_request()
    {
        string large = new('x', 9_000);
        await using EventTestApplication shop = await new EventTestApplication
        {
            Map = app =>
            {
                app.UseContextHeaders();
                app.MapGet("/", () => "Welcome");
            },
        }.StartAsync(services => AddShop(services));
        using HttpClient client = new() { BaseAddress = shop.Address };
        client.DefaultRequestHeaders.Add("x-tenant-id", large);

        using HttpResponseMessage response = await client.GetAsync(new Uri("/", UriKind.Relative), EventTestApplication.TestToken);
        Exception refusal = await Assert.ThrowsAsync<UndeliverableMessageException>(() => ReceiveAsync(shop, new() { ["x-tenant-id"] = large }));

        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        Assert.Contains("x-tenant-id", await response.Content.ReadAsStringAsync(EventTestApplication.TestToken));
        Assert.Contains("limited to 8192 bytes in total", refusal.Message);
    }

    [Fact]
    public async Task A_forwarded_event_has_its_tenant_and_no_user_whatever_its_headers_say()
    {
        string? seen = null;
        await using EventTestApplication shop = await new EventTestApplication
        {
            Settings = [$"Cluster:PersistentStatePath={Path.Combine(databases.Folder, $"{Guid.NewGuid():N}")}"],
            Script = call => Task.FromResult(seen =
                $"{call.Get<Tenant>().Id} {call.Get<CommandScope>().Headers["x-tenant-id"]} "
                + $"{call.Get<IHttpContextAccessor>().HttpContext?.User.Identity?.IsAuthenticated == true}"),
        }.StartAsync(services => services.AddScoped<Tenant>().AddContextHook<TenantContextHook>()
            .AddNotificationHandler<Placed, First<Placed>>().WithReplicatedStore().AddMessageReceiver());

        _ = (await ReceiveAsync(shop, new() { ["x-tenant-id"] = "acme", ["user"] = "admin", ["Authorization"] = "Bearer 1" })).GetValueOrThrow();

        Assert.Equal("acme acme False", seen);
    }

    [Theory]
    [InlineData("catga-key")]
    [InlineData("CC")]
    [InlineData("x tenant")]
    public void A_reserved_or_invalid_header_name_is_rejected(string name) =>
        Assert.Contains(name, Assert.Throws<ArgumentException>(() => new ServiceCollection().AddContextHeaders(name)).Message);

    private static Task<CatgaResult<Unit>> ReceiveAsync(EventTestApplication shop, Dictionary<string, string> headers) =>
        shop.Get<IMessageReceiver>().ReceiveAsync(
            new() { Id = Guid.NewGuid(), Name = Placed.Name, Payload = Encoding.UTF8.GetBytes("""{"orderId":7}"""), Headers = headers },
            new() { Origin = "a test" },
            EventTestApplication.TestToken).AsTask();

    private IServiceCollection AddShop(IServiceCollection services) => services.AddContextHeaders("x-tenant-id")
        .AddNotificationHandler<Placed, First<Placed>>().UseShop(databases.Create()).AddMessageReceiver();
}
