// Release: 456fcfd
// With the defaults of version 1, nested commands have no savepoints. A sender goes on after a failure of ErrorOr.
// Uses: Ledger
using ErrorOr;

WebApplication app = await Ledger.StartAsync(NewSqlite());
async Task<List<string>> SendAsync(string text, Refuse refuse)
{
    await using Request request = new(app);
    Exception? failure = await Record.ExceptionAsync(() => request.SendAsync(async () =>
    {
        request.Write(text);
        Assert.True((await request.Get<ISender>().SendAsync(refuse)).Value.IsError);
    }));
    Assert.Equal(refuse.Writes, failure?.Message.Contains("Refuse has failed in the same transaction") == true);
    return await request.ReadNotesAsync();
}

Assert.Equal(["harmless"], await SendAsync("harmless", new(Writes: false, Saves: false)));
Assert.Equal(["harmless"], await SendAsync("unsaved", new(Writes: true, Saves: false)));
Assert.Equal(["harmless"], await SendAsync("saved", new(Writes: true, Saves: true)));

record Refuse(bool Writes, bool Saves) : ICommand<ErrorOr<int>>;

class RefuseHandler(Ledger ledger) : IRequestHandler<Refuse, ErrorOr<int>>
{
    public async ValueTask<CatgaResult<ErrorOr<int>>> HandleAsync(Refuse command, CancellationToken cancellationToken)
    {
        if (command.Writes)
            ledger.Add(new Note { Text = "refused" });
        if (command.Saves)
            await ledger.SaveChangesAsync(cancellationToken);
        return (ErrorOr<int>)Error.NotFound();
    }
}
