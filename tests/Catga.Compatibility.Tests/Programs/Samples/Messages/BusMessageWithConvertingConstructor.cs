// Only other services read this message, with types of their own.
// Release: aa03a88
// Release: 19c72f5
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddMessage<Charged>();
WebApplication app = await StartAsync(builder.Build());

byte[] json = app.Services.GetRequiredService<MessageSerializer>().Serialize(new Charged(3));

Assert.Equal("""{"amount":300}"""u8.ToArray(), json);

class Charged(int amount) : INotification
{
    public int Amount { get; } = amount * 100;
}
