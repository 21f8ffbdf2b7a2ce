using Catga.Integration.Tests.Applications.Ledgers;
using Catga.Integration.Tests.Applications.Seats;
using static Catga.Integration.Tests.Applications.Seats.Scripts;

namespace Catga.Integration.Tests.EntityFrameworkCore.Saving;

/// <summary>
/// An interceptor decrypts a column after the save. Catga refuses to store the plain text, and can omit that save.
/// </summary>
public sealed class DecryptedColumnTests : ScriptTest
{
    [Fact]
    public async Task A_value_that_an_interceptor_decrypts_after_the_save_is_never_stored()
    {
        using Cases cases = new();
        foreach ((string[] settings, string[] stored) in new (string[], string[])[]
        {
            ([], []),
            (["Catga:Database:SavesFollowUpChanges=false"], ["ciphertext"]),
        })
        {
            WebApplication app = await StartReplicaAsync(NewSqlite(), settings);
            Task CheckAsync(string saver, Func<Request, Note, Task> handle) => cases.RunAsync($"{saver} {string.Concat(settings)}", async () =>
            {
                await using Request request = await app.BeginAsync();
                Note note = new() { Text = "ciphertext" };
                request.Get<AfterSave>().Action = async () => note.Text = "top secret";

                Exception? failure = await Record.ExceptionAsync(() => request.SendAsync(() => handle(request, note)));

                Assert.Equal(stored is [] ? "CATGA7417" : null, failure?.Message[..9]);
                Assert.Equal(stored, await request.ReadNotesAsync());
                Assert.DoesNotContain("top secret", string.Concat([.. Log, failure?.Message]));
            });

            await CheckAsync("Catga", async (request, note) => request.Ledger.Add(note));
            await CheckAsync("The handler", (request, note) => request.Ledger.Add(note).Context.SaveChangesAsync());
            await CheckAsync("A nested command", (request, note) => request.SendAsync(async () => request.Ledger.Add(note)));

            await cases.RunAsync($"The handler changes what it has saved {string.Concat(settings)}", async () =>
            {
                await using Request request = await app.BeginAsync();
                Note note = new() { Text = "draft" };

                await request.SendAsync(async () =>
                {
                    await request.Ledger.Add(note).Context.SaveChangesAsync();
                    note.Text = "final";
                });

                Assert.Equal(["final"], await request.ReadNotesAsync());
            });
        }
    }
}
