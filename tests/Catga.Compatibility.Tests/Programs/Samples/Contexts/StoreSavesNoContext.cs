// With the replicated store, a command fails if nobody saves its DbContext. Reading, or saving in the sender, is correct.
// Uses: Works
using Catga.Store;

WebApplicationBuilder builder = CreateNodeBuilder();
builder.Services.AddScoped<INotes, Notes>().AddDesk(NewSqlite()).AddCatga().WithReplicatedStore();
WebApplication app = await StartAsync<Desk>(builder.Build());

Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => SendAsync(new Note("lost")));
Exception indirect = await Assert.ThrowsAsync<InvalidOperationException>(() => SendAsync(new Jot("lost")));
await SendAsync(new Jot(null));
await SendAsync(new Note(null));
await SendAsync(new SaveNote("kept"));

Assert.StartsWith("CATGA7921: The handler of Note has changed Desk", refusal.Message);
Assert.StartsWith("CATGA7921: The handler of Jot has changed Desk", indirect.Message);
Assert.Equal(["kept"], await app.RowsAsync());
Assert.Equal(2, (await app.Services.GetRequiredService<IReplicatedStore>().ReadAsync()).Value.Get<int>("notes"));
Assert.Equal(0, Logged("Warning", "CATGA7921"));

Task SendAsync(ICommand command) => InScopeAsync(app, (ISender sender) => sender.SendAsync(command).OkAsync());

record Note(string? Text) : ICommand;

record SaveNote(string Text) : ICommand;

record Jot(string? Text) : ICommand;

interface INotes
{
    void Add(string text);
}

class Notes(Desk desk) : INotes
{
    public void Add(string text) => desk.Write(text);
}

class JotHandler(INotes notes) : IRequestHandler<Jot>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Jot jot, CancellationToken cancellationToken)
    {
        if (jot.Text is not null)
            notes.Add(jot.Text);
        return Unit.Value;
    }
}

class NoteHandler(Desk desk, IStoreTransaction store) : IRequestHandler<Note>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(Note note, CancellationToken cancellationToken)
    {
        store.Put("notes", store.Get<int>("notes") + 1);
        if (note.Text is not null)
            desk.Write(note.Text);
        return Unit.Value;
    }
}

class SaveNoteHandler(Desk desk, ISender sender) : IRequestHandler<SaveNote>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(SaveNote note, CancellationToken cancellationToken)
    {
        await sender.SendAsync(new Note(note.Text), cancellationToken).OkAsync();
        await desk.SaveChangesAsync(cancellationToken);
        return Unit.Value;
    }
}
