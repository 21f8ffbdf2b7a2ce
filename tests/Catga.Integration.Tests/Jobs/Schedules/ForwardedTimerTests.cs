using Catga.Cluster;
using Catga.Integration.Tests.Applications.Users;
using Catga.Jobs;
using Catga.TestKit.Waiting;

namespace Catga.Integration.Tests.Jobs.Schedules;

public sealed class ForwardedTimerTests : ApplicationTest
{
    [Fact]
    public async Task A_canceled_timer_stays_canceled_when_its_handler_on_a_follower_sets_it_through_the_leader()
    {
        (string database, Firing firing) = (NewPostgres(), new());
        WebApplication leader = await StartNodeAsync("Catga:Jobs:QueueLimits:default=0");
        await StartNodeAsync("Cluster:Standby=true");
        await InScopeAsync(leader, async (IJobScheduler jobs) => (await jobs.SetTimerAsync("pump", "poll", new Check(), TimeProvider.System.GetUtcNow())).GetValueOrThrow());
        await firing.Started.Task.InTimeAsync();

        await InScopeAsync(leader, async (IJobScheduler jobs) => (await jobs.CancelTimerAsync("pump", "poll")).GetValueOrThrow());
        firing.Canceled.SetResult();

        Assert.Null((await firing.Sent.Task.InTimeAsync()).Error);
        Assert.False(await InScopeAsync(leader, async (IJobScheduler jobs) => (await jobs.TryCancelTimerAsync("pump", "poll")).GetValueOrThrow()));

        Task<WebApplication> StartNodeAsync(string setting)
        {
            WebApplicationBuilder builder = CreateNodeBuilder("Cluster:Lease=00:01:00", setting);
            builder.WithDatabase(database).Services.AddSingleton(firing);
            return StartAsync<Office>(builder.Build());
        }
    }

    internal sealed class Firing
    {
        public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Canceled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource<CatgaResult<Unit>> Sent { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    internal sealed record Check : ICommand;

    internal sealed record PlanCheck : ICommand;

    [NotTransactional]
    internal sealed class CheckHandler(ISender sender, Firing firing) : IRequestHandler<Check>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(Check request, CancellationToken cancellationToken)
        {
            firing.Started.TrySetResult();
            await firing.Canceled.Task;
            firing.Sent.TrySetResult(await sender.SendAsync(new PlanCheck(), CancellationToken.None));
            return Unit.Value;
        }
    }

    [ForwardToLeader]
    internal sealed class PlanCheckHandler(IJobScheduler jobs) : IRequestHandler<PlanCheck>
    {
        public ValueTask<CatgaResult<Unit>> HandleAsync(PlanCheck request, CancellationToken cancellationToken) =>
            jobs.SetTimerAsync("pump", "poll", new Check(), TimeProvider.System.GetUtcNow().AddHours(1), cancellationToken);
    }
}
