// A loop adds a row, and a command refuses it. The next command saves that row, unless the loop has removed it.
// Uses: Ledger
Assert.Equal(["refused", "sound"], await ImportAsync(removesRefused: false));
Assert.Equal(["sound"], await ImportAsync(removesRefused: true));

static async Task<List<string>> ImportAsync(bool removesRefused)
{
    WebApplication app = await Ledger.StartAsync(NewSqlite());
    await using Request request = new(app);
    foreach (string text in (string[])["refused", "sound"])
    {
        Note note = request.Ledger.Add(new Note { Text = text }).Entity;
        if (!await request.SendAsync(() => Task.CompletedTask, refuses: text == "refused") && removesRefused)
            request.Ledger.Remove(note);
    }

    return await request.ReadNotesAsync();
}
