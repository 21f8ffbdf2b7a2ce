// A message whose own type changes a value during deserialization cannot be sent.
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddMessage<Charged>();
MessageSerializer serializer = (await StartAsync(builder.Build())).Services.GetRequiredService<MessageSerializer>();

Exception refusal = Assert.Throws<InvalidOperationException>(() => serializer.Serialize(new Charged[] { new(3), new(4) }));

Assert.Matches("Charged.*'amount'", refusal.Message);

class Charged(int amount) : INotification
{
    public int Amount { get; } = amount * 100;
}
