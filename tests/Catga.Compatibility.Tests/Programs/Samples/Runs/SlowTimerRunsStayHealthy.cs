// The overlapping runs of a timer fill their queue for minutes. A probe that fails on Degraded must still succeed.
// Uses: Works
using Microsoft.Extensions.Diagnostics.HealthChecks;

SkippingClock clock = new();
WebApplication app = await LaunchAsync(
    NewSqlite(), "Web", services => services.AddSingleton<TimeProvider>(clock).AddCatga(), "Catga:Jobs:QueueLimits:default=3");
await app.Jobs().SetTimerAsync("feed", "poll", new PollFeed(), clock.GetUtcNow()).OkAsync();
await UntilAsync("a full queue", () => Seen.Count >= 3);

clock.Skipped = TimeSpan.FromMinutes(2);
HealthReport report = await app.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(check => check.Name == "catga-work");
Gate.SetResult();

Assert.True(report.Status == HealthStatus.Healthy, report.Entries["catga-work"].Description);

record PollFeed : ICommand;

[NotTransactional]
class PollFeedHandler(IJobScheduler jobs, TimeProvider clock) : IRequestHandler<PollFeed>
{
    public async ValueTask<CatgaResult<Unit>> HandleAsync(PollFeed poll, CancellationToken cancellationToken)
    {
        if (!Gate.Task.IsCompleted)
            await jobs.SetTimerAsync("feed", "poll", poll, clock.GetUtcNow(), cancellationToken).OkAsync();
        Seen.Enqueue("call");
        await Gate.Task.WaitAsync(cancellationToken);
        return Unit.Value;
    }
}

class SkippingClock : TimeProvider
{
    public TimeSpan Skipped { get; set; }

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Skipped;
}
