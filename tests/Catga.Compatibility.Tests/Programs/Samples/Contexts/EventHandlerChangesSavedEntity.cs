// An interceptor publishes an event after the save, and the handler changes the saved entity. That value is stored, but
// one that the interceptor itself sets before, during or after the event is not.
// Uses: Cases
// Uses: Ledger
// Uses: Scripts
using Cases cases = new();
WebApplication app = await StartReplicaAsync(NewSqlite());
foreach ((string steps, string? stored) in new[]
{
    ("publish", "confirmed"),
    ("publish idle", "confirmed"),
    ("decrypt idle", null),
    ("publish decrypt", null),
    ("idle decrypt idle", null),
    ("save", null),
    (string.Concat(Enumerable.Repeat("idle ", 99)) + "publish", "confirmed"),
    (string.Concat(Enumerable.Repeat("idle ", 100)) + "publish", null),
})
{
    Task CheckAsync(string saver, Func<Request, Note, Task> handle) => cases.RunAsync($"{saver}: {steps}", async () =>
    {
        await using Request request = await app.BeginAsync();
        Note note = new() { Text = "new" };
        request.Get<AfterSave>().Action = async () =>
        {
            request.Get<AfterSave>().Action = steps == "save" ? async () => note.Text = "top secret" : null;
            foreach (string step in steps.Split(' '))
            {
                if (step == "decrypt")
                    note.Text = "top secret";
                else
                    await request.Get<IMediator>().PublishAsync(new Created(step));
            }
        };

        Exception? failure = await Record.ExceptionAsync(() => request.SendAsync(() => handle(request, note)));

        Assert.Equal(stored is null ? "CATGA7427" : null, failure?.Message[..9]);
        Assert.Equal(stored is null ? [] : [stored], await request.ReadNotesAsync());
    });

    await CheckAsync("Catga", async (request, note) => request.Ledger.Add(note));
    await CheckAsync("The handler", (request, note) => request.Ledger.Add(note).Context.SaveChangesAsync());
    await CheckAsync("A nested command", (request, note) => request.SendAsync(async () => request.Ledger.Add(note)));
}

record Created(string Step) : INotification;

class CreatedHandler(Ledger ledger) : INotificationHandler<Created>
{
    public async ValueTask HandleAsync(Created created, CancellationToken cancellationToken)
    {
        await Task.Yield();
        if (created.Step == "publish")
            ledger.Notes.Local.Single().Text = "confirmed";
        else if (created.Step == "save")
            await ledger.SaveChangesAsync(cancellationToken);
    }
}
