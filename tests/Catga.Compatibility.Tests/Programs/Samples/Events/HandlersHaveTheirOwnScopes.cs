// One handler writes to a scoped service. The next one does not see that, in its first attempt or in its retry.
// Uses: Shop
WebApplicationBuilder builder = CreateBuilder();
builder.Services.AddShop(NewSqlite()).AddScoped<Draft>().AddTransient<Mailer>();
WebApplication app = await StartAsync<Shop>(builder.Build());

await app.DeliverAsync(new Placed("Ann"));

Assert.Equal([null, null], Mailer.Seen);

record Placed(string Customer) : INotification;

class Draft
{
    public string? Text { get; set; }
}

class Mailer(Draft draft)
{
    public static readonly List<string?> Seen = [];

    public void Send()
    {
        Seen.Add(draft.Text);
        if (Seen.Count == 1)
            throw new IOException("The mail server is away.");
    }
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
