// One handler completes the event for the next one, which fails once.
// Release: 19c72f5
// Uses: Shop
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddShop(NewSqlite());
WebApplication app = await StartAsync<Shop>(builder.Build());

await app.DeliverAsync(new Placed());

Assert.Equal(["ann@example.com", "ann@example.com"], SendMail.Attempts);

class Placed : INotification
{
    public string? Address { get; set; }
}

class FindAddress : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken) => placed.Address = "ann@example.com";
}

class SendMail : INotificationHandler<Placed>
{
    public static readonly List<string?> Attempts = [];

    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken)
    {
        Attempts.Add(placed.Address);
        if (Attempts.Count == 1)
            throw new IOException("The mail server is away.");
    }
}
