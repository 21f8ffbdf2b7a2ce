// Another sender writes snake case in a polymorphic member, and the discriminator in any place. A missing value is refused.
// Uses: Bus
using System.Text.Json.Serialization;

await using Bus bus = await Bus.OpenAsync();
await bus.StartAsync("Shop", services => services.AddCatga());

await bus.PublishAsync("paid", """{"payment":{"$type":"card","card_holder":"Ann","last_digits":1}}""");
await bus.PublishAsync("paid", """{"payment":{"cardHolder":"Bob","$type":"card","lastDigits":2}}""");
await bus.PublishAsync("paid", """{"payment":{"$type":"card","cardHolder":"Cem"}}""");

await UntilAsync("all messages", () => bus.Seen.Count + Logged("could not be handled") == 3);
Assert.Equal(["Ann 1", "Bob 2"], bus.Seen.Order());

[JsonDerivedType(typeof(Card), "card")]
abstract record Payment;

record Card(string CardHolder, int LastDigits) : Payment;

[FromBus, MessageName("paid")]
record Paid(Payment Payment) : INotification;

class Handler(ConcurrentQueue<string> seen) : INotificationHandler<Paid>
{
    public async ValueTask HandleAsync(Paid paid, CancellationToken cancellationToken) =>
        seen.Enqueue(paid.Payment is Card card ? $"{card.CardHolder} {card.LastDigits}" : "no card");
}
