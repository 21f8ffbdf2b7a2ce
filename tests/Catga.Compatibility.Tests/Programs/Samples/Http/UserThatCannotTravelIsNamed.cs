// The start names a user that JSON loses or cannot write. If it cannot know, the first call does.
// Release: afc9352
// Uses: Logins
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Mvc.ModelBinding;

WebApplication app = CreateNodeBuilder().WithDatabase().BuildWithLogins();
app.MapPost<Local>("/local");
await StartAsync<Office>(app);
Assert.Equal(1, Logged("Warning", "Forwarded.User", "arrives empty", "[FromUserClaim]"));
Assert.Equal(1, Logged("Warning", "Queued.User", "arrives empty"));
Assert.Equal(1, Logged("Warning", "Whole.User is a ClaimsPrincipal", "[FromUserClaim]"));

await app.TicketAsync("/local", "ann", body: new { messageId = Guid.NewGuid() });
Assert.Equal(0, Logged("Local.User"));
await InScopeAsync(app, async (IJobScheduler jobs) => await jobs.EnqueueAsync(new Local(Guid.NewGuid(), new())));
Assert.Equal(1, Logged("Warning", "Local.User", "arrives empty"));

record Forwarded([property: JsonIgnore, BindNever] string? User) : ICommand<Guid>;

record Queued([property: JsonIgnore][BindNever] string? User) : ICommand<Guid>;

record Whole(Guid MessageId, ClaimsPrincipal User) : ICommand<Guid>, IIdentified;

record Local(Guid MessageId, [property: JsonIgnore] ClaimsPrincipal User) : ICommand<Guid>, IIdentified;

[ForwardToLeader]
class ForwardedHandler : Tickets<Forwarded>;

[Background]
class QueuedHandler : Tickets<Queued>;

class WholeHandler : Tickets<Whole>;

class LocalHandler : Tickets<Local>;
