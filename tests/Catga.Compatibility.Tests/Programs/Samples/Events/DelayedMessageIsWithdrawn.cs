// An application that removes a message from the outbox is not a second relay, and gets no warning.
// Uses: Works
using Catga.Testing;

WebApplication app = await LaunchAsync(NewSqlite());
IOutboxStore outbox = app.Services.GetRequiredService<IOutboxStore>();
MessageEnvelope reminder = new() { Id = Guid.NewGuid(), Name = "reminder", Payload = "{}"u8.ToArray() };
await outbox.AppendAsync([new(reminder, TimeSpan.FromDays(1))]).OkAsync();
await app.Services.RunUntilIdleAsync(); // This reads the pending messages, but not for the application.
int warnings = Logged("CATGA72");

await outbox.MarkProcessedAsync(reminder.Id);

await app.RelayedAsync();
Assert.Equal(warnings, Logged("CATGA72"));
