// The log names a command that was not enqueued, although nobody reads the result.
// Uses: Logins
WebApplication app = await StartAsync<Office>(CreateBuilder().WithDatabase().Build());
Mail mail = new(new string('x', 300_000));
await InScopeAsync(app, async (IJobScheduler jobs) => await jobs.EnqueueAsync(mail));
await InScopeAsync(app, async (IJobScheduler jobs) => await jobs.SendAtAsync(mail, DateTimeOffset.UnixEpoch));
Assert.Equal(2, Logged("Warning", "Mail", "catga.too_large"));

record Mail(string Text) : ICommand<Guid>;

[Background]
class MailHandler : Tickets<Mail>;
