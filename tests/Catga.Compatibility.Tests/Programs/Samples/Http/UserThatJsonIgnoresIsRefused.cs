// A forwarded or enqueued request would arrive without its user, so the application does not start.
// Uses: Logins
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Mvc.ModelBinding;

WebApplication app = CreateNodeBuilder().WithDatabase().BuildWithLogins();

Exception refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => StartAsync<Office>(app));

Assert.Matches(@"CATGA7107: Forwarded.User .*arrives empty.*\[FromUserClaim\]", refusal.Message);
Assert.Matches("CATGA7107: Queued.User .*arrives empty", refusal.Message);

record Forwarded([property: JsonIgnore, BindNever] string? User) : ICommand<Guid>;

record Queued([property: JsonIgnore][BindNever] string? User) : ICommand<Guid>;

[ForwardToLeader]
class ForwardedHandler : Tickets<Forwarded>;

[Background]
class QueuedHandler : Tickets<Queued>;
