using Catga.Integration.Tests.Applications.Ledgers;
using Catga.Integration.Tests.Applications.Seats;
using static Catga.Integration.Tests.Applications.Seats.Scripts;

namespace Catga.Integration.Tests.EntityFrameworkCore.Saving;

/// <summary>
/// An interceptor publishes an event after the save, and the handler changes the saved entity. Catga cannot tell that
/// from decrypting a column, so it stores the value only if the handler saves it.
/// </summary>
public sealed class ChangeByEventHandlerTests : ScriptTest
{
    [Fact]
    public async Task A_change_to_a_saved_entity_is_stored_only_if_its_event_handler_saves_it()
    {
        using Cases cases = new();
        WebApplication app = await StartReplicaAsync(NewSqlite());
        foreach (bool saves in (bool[])[false, true])
        {
            Task CheckAsync(string saver, Func<Request, Note, Task> handle) => cases.RunAsync($"{saver}, saves: {saves}", async () =>
            {
                await using Request request = await app.BeginAsync();
                request.Get<AfterSave>().Action = async () =>
                {
                    request.Get<AfterSave>().Action = null;
                    await request.Get<IMediator>().PublishAsync(new Created(saves));
                };

                Exception? failure = await Record.ExceptionAsync(() => request.SendAsync(() => handle(request, new() { Text = "new" })));

                Assert.Equal(saves ? null : "CATGA7417", failure?.Message[..9]);
                Assert.Equal(saves ? ["confirmed"] : [], await request.ReadNotesAsync());
            });

            await CheckAsync("Catga", async (request, note) => request.Ledger.Add(note));
            await CheckAsync("The handler", (request, note) => request.Ledger.Add(note).Context.SaveChangesAsync());
            await CheckAsync("A nested command", (request, note) => request.SendAsync(async () => request.Ledger.Add(note)));
        }
    }

    internal sealed record Created(bool Saves) : INotification;

    internal sealed class CreatedHandler(Ledger ledger) : INotificationHandler<Created>
    {
        public async ValueTask HandleAsync(Created created, CancellationToken cancellationToken)
        {
            await Task.Yield();
            ledger.Notes.Local.Single().Text = created.Saves ? "confirmed" : "top secret";
            if (created.Saves)
                await ledger.SaveChangesAsync(cancellationToken);
        }
    }
}
