// An interceptor decrypts a column after the save. Catga warns before it stores the plain text, and can omit that save.
// Release: cc462ac
// Uses: Cases
// Uses: Ledger
// Uses: Scripts
using Cases cases = new();
foreach ((string setting, string[] stored, int warnings) in new (string, string[], int)[]
{
    ("Catga:Database:SavesFollowUpChanges=true", ["top secret"], 1),
    ("Catga:Database:SavesFollowUpChanges=false", ["ciphertext"], 0),
    ("Catga:WarningsAsErrors=CATGA7427", [], 0),
})
{
    await cases.RunAsync(setting, async () =>
    {
        await using Request request = await (await StartReplicaAsync(NewSqlite(), [setting])).BeginAsync();
        Note note = new() { Text = "ciphertext" };
        request.Get<AfterSave>().Action = async () => note.Text = "top secret";
        int before = Logged("Warning", "CATGA7427", "Note.Text");

        Exception? failure = await Record.ExceptionAsync(() => request.SendAsync(async () => request.Ledger.Add(note)));

        Assert.Equal(stored is [] ? "CATGA7427" : null, failure?.Message[..9]);
        Assert.Equal(stored, await request.ReadNotesAsync());
        Assert.Equal((warnings, 0), (Logged("Warning", "CATGA7427", "Note.Text") - before, Logged("top secret")));
    });
}
