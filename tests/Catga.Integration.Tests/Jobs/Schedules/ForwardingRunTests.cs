using Catga.Cluster;
using Catga.Integration.Tests.Applications.Users;
using Catga.Jobs;
using Catga.TestKit.Waiting;

namespace Catga.Integration.Tests.Jobs.Schedules;

public sealed class ForwardingRunTests : ApplicationTest
{
    [Fact]
    public async Task A_canceled_timer_stays_canceled_when_its_handler_on_a_follower_sets_it_through_the_leader()
    {
        (string database, Firing firing) = (NewPostgres(), new());
        WebApplication leader = await StartNodeAsync(database, firing, "Catga:Jobs:QueueLimits:default=0");
        await StartNodeAsync(database, firing, "Cluster:Standby=true");
        await InScopeAsync(leader, async (IJobScheduler jobs) => (await jobs.SetTimerAsync("pump", "poll", new Check(), TimeProvider.System.GetUtcNow())).GetValueOrThrow());
        await firing.Started.Task.InTimeAsync();

        await InScopeAsync(leader, async (IJobScheduler jobs) => (await jobs.CancelTimerAsync("pump", "poll")).GetValueOrThrow());
        firing.Canceled.SetResult();

        Assert.Null((await firing.Sent.Task.InTimeAsync()).Error);
        Assert.False(await InScopeAsync(leader, async (IJobScheduler jobs) => (await jobs.TryCancelTimerAsync("pump", "poll")).GetValueOrThrow()));
    }

    [Fact]
    public async Task A_command_that_a_run_on_a_follower_sends_to_the_leader_knows_the_ID_of_the_run()
    {
        (string database, Firing firing) = (NewPostgres(), new());
        WebApplication leader = await StartNodeAsync(database, firing, "Catga:Jobs:QueueLimits:default=0");
        await StartNodeAsync(database, firing, "Cluster:Standby=true");

        await InScopeAsync(leader, async (IJobScheduler jobs) => (await jobs.EnqueueAsync(new Charge())).GetValueOrThrow());

        (Guid? own, Guid? nested) = await firing.Ids.Task.InTimeAsync();
        Assert.NotNull(own);
        Assert.Equal(own, nested);
    }

    private static Task<WebApplication> StartNodeAsync(string database, Firing firing, string setting)
    {
        WebApplicationBuilder builder = CreateNodeBuilder("Cluster:Lease=00:01:00", setting);
        builder.WithDatabase(database).Services.AddSingleton(firing);
        return StartAsync<Office>(builder.Build());
    }

    internal sealed class Firing
    {
        public TaskCompletionSource Started { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Canceled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource<CatgaResult<Unit>> Sent { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource<(Guid?, Guid?)> Ids { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    internal sealed record Charge : ICommand;

    internal sealed record ReadId : ICommand<Guid?>;

    [NotTransactional]
    internal sealed class ChargeHandler(ISender sender, CurrentRun run, Firing firing) : IRequestHandler<Charge>
    {
        public async ValueTask<CatgaResult<Unit>> HandleAsync(Charge request, CancellationToken cancellationToken)
        {
            firing.Ids.TrySetResult((run.Id, (await sender.SendAsync(new ReadId(), cancellationToken)).GetValueOrThrow()));
            return Unit.Value;
        }
    }

    [ForwardToLeader]
    internal sealed class ReadIdHandler(CurrentRun run) : IRequestHandler<ReadId, Guid?>
    {
        public ValueTask<CatgaResult<Guid?>> HandleAsync(ReadId request, CancellationToken cancellationToken) => new(CatgaResult.Success(run.Id));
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
