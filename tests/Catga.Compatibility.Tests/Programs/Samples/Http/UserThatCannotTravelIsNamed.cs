// The start names a user that JSON cannot write. One that JSON ignores is refused when its command is first enqueued.
// Uses: Logins
using System.Text.Json.Serialization;

WebApplication app = CreateNodeBuilder().WithDatabase().BuildWithLogins();
app.MapPost<Local>("/local");
await StartAsync<Office>(app);
Assert.Equal(1, Logged("Warning", "Whole.User is a ClaimsPrincipal", "[FromUserClaim]"));

await app.TicketAsync("/local", "ann", body: new { messageId = Guid.NewGuid() });
Assert.Equal(0, Logged("Local.User"));
Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() =>
    InScopeAsync(app, async (IJobScheduler jobs) => await jobs.EnqueueAsync(new Local(Guid.NewGuid(), new()))));
Assert.Matches("Local.User .*arrives empty", refusal.Message);

record Whole(Guid MessageId, ClaimsPrincipal User) : ICommand<Guid>, IIdentified;

record Local(Guid MessageId, [property: JsonIgnore] ClaimsPrincipal User) : ICommand<Guid>, IIdentified;

class WholeHandler : Tickets<Whole>;

class LocalHandler : Tickets<Local>;
