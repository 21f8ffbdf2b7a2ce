// The setting lets any content through. A time in UTC is named on a machine with another time zone.
// Release: afc9352
using System.Text;
using Catga.Cluster;

WebApplicationBuilder builder = CreateBuilder("Catga:Messages:RefusesIncompleteMessages=false");
ConcurrentQueue<string> seen = new();
builder.Services.AddCatga().AddSingleton(seen).AddMessageReceiver();
WebApplication app = await StartAsync(builder.Build());

await ReceiveAsync("""{"data":{"inStock":7}}""");
await ReceiveAsync("""{"inStock":1,"at":"2026-03-01T12:00:00+00:00"}""");

Assert.Equal(["0", "1"], seen);
bool isUtc = TimeZoneInfo.Local.GetUtcOffset(new DateTime(2026, 3, 1)) == TimeSpan.Zero;
Assert.Equal(isUtc ? 0 : 1, Logged("Warning", "arrives in UTC"));

async Task ReceiveAsync(string content) => (await app.Services.GetRequiredService<IMessageReceiver>().ReceiveAsync(
    new() { Id = Guid.NewGuid(), Name = "counted", Payload = Encoding.UTF8.GetBytes(content) },
    new() { System = "bus", Origin = "stock", Timeout = TimeSpan.FromMinutes(1) })).GetValueOrThrow();

[FromBus, MessageName("counted")]
record Counted(int InStock, DateTime? At) : INotification;

class Handler(ConcurrentQueue<string> seen) : INotificationHandler<Counted>
{
    public ValueTask HandleAsync(Counted message, CancellationToken cancellationToken)
    {
        seen.Enqueue($"{message.InStock}");
        return default;
    }
}
