// One handler composes a mail in a scoped service. The next one sends it, and fails once.
// Release: 19c72f5
// Uses: Shop
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddShop(NewSqlite()).AddScoped<Draft>().AddTransient<Mailer>();
WebApplication app = await StartAsync<Shop>(builder.Build());

await app.DeliverAsync(new Placed("Ann"));

Assert.Equal(["Thank you, Ann"], Mailer.Sent);

record Placed(string Customer) : INotification;

class Draft
{
    public string? Text { get; set; }
}

class Mailer(Draft draft)
{
    public static readonly List<string?> Sent = [];
    private static int _attempts;

    public void Send() => Sent.Add(++_attempts > 1 ? draft.Text : throw new IOException("The mail server is away."));
}

class ComposeMail(Draft draft) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken) =>
        draft.Text = $"Thank you, {placed.Customer}";
}

class SendMail(Mailer mailer) : INotificationHandler<Placed>
{
    public async ValueTask HandleAsync(Placed placed, CancellationToken cancellationToken) => mailer.Send();
}
