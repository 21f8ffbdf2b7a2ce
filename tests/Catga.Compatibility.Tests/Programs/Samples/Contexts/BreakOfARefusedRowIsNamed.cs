// Release: 456fcfd
// A loop adds a row, and a command refuses it. The log names the setting when the next command saves that row.
// Uses: Ledger
const string Setting = "Catga:Database:KeepsEntitiesOfCaller";

Assert.Equal(["refused", "sound"], await ImportAsync(keeps: true));
Assert.Equal(["sound"], await ImportAsync(keeps: false));
Assert.Equal(["sound"], await ImportAsync(keeps: null, removesRefused: true));
Assert.Equal(0, Logged(Setting));

Assert.Equal(["refused", "sound"], await ImportAsync(keeps: null));
Assert.Equal(1, Logged("Warning", "Note", "Do was rolled back", Setting));

static async Task<List<string>> ImportAsync(bool? keeps, bool removesRefused = false)
{
    WebApplication app = await Ledger.StartAsync(NewSqlite(), register: services =>
        services.Configure<EntityFrameworkOptions>(options => _ = keeps is { } chosen && (options.KeepsEntitiesOfCaller = chosen)));
    await using Request request = new(app);
    foreach (string text in (string[])["refused", "sound"])
    {
        Note note = request.Ledger.Add(new Note { Text = text }).Entity;
        if (!await request.SendAsync(() => Task.CompletedTask, refuses: text == "refused") && removesRefused)
            request.Ledger.Remove(note);
    }

    return await request.ReadNotesAsync();
}
