// A value that its own type changes gets one warning, and the new defaults refuse it.
// Release: afc9352
await SerializeTwiceAsync();
await Assert.ThrowsAsync<InvalidOperationException>(() => SerializeTwiceAsync("Catga:Defaults=2"));

Assert.Equal(1, Logged("Warning", "Charged", "'amount'"));

static async Task SerializeTwiceAsync(params string[] settings)
{
    WebApplicationBuilder builder = CreateBuilder(settings);
    builder.Services.AddMessage<Charged>();
    WebApplication app = await StartAsync(builder.Build());
    app.Services.GetRequiredService<MessageSerializer>().Serialize(new Charged[] { new(3), new(4) });
}

class Charged(int amount) : INotification
{
    public int Amount { get; } = amount * 100;
}
