// An interceptor decrypts a column after the save. Catga refuses to store the plain text, and can omit that save.
// Uses: Cases
// Uses: Ledger
// Uses: Scripts
using Cases cases = new();
foreach ((string[] settings, string[] stored) in new (string[], string[])[]
{
    ([], []),
    (["Catga:Database:SavesFollowUpChanges=false"], ["ciphertext"]),
})
{
    await cases.RunAsync(string.Concat(settings), async () =>
    {
        await using Request request = await (await StartReplicaAsync(NewSqlite(), settings)).BeginAsync();
        Note note = new() { Text = "ciphertext" };
        request.Get<AfterSave>().Action = async () => note.Text = "top secret";

        Exception? failure = await Record.ExceptionAsync(() => request.SendAsync(async () => request.Ledger.Add(note)));

        Assert.Equal(stored is [] ? "CATGA7427" : null, failure?.Message[..9]);
        Assert.Equal(stored, await request.ReadNotesAsync());
        Assert.DoesNotContain("top secret", string.Concat([.. Log, failure?.Message]));
    });
}
