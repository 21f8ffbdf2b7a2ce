using Catga.Cluster;
using Catga.Jobs.Operating;
using Catga.TestKit.Clocks;
using Catga.TestKit.Waiting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Catga.Jobs.Tests;

public sealed class DelayedCommandRaceTests
{
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(100);

    private static CancellationToken TestToken => TestContext.Current.CancellationToken;

    [Fact]
    public Task A_command_runs_if_the_test_clock_passes_its_due_time_just_before_its_timer_is_created() =>
        SendAsync(Soon, static services => services.AddSingleton<TimeProvider, OvertakingClock>());

    [Fact]
    public Task A_command_is_accepted_and_runs_once_if_the_response_of_the_leader_is_lost() =>
        SendAsync(TimeSpan.Zero, static services => services.AddPipelineBehavior<EnqueueRun, Unit, LostResponse>());

    private static async Task SendAsync(TimeSpan delay, Action<IServiceCollection> change)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        change(builder.Services.AddSingleton<HandlerCallRecorder>().AddCallLogHandlers().AddJobs());
        using IHost host = builder.Build();
        await host.StartAsync(TestToken);
        IJobScheduler jobs = host.Services.GetRequiredService<IJobScheduler>();
        DateTimeOffset now = host.Services.GetRequiredService<TimeProvider>().GetUtcNow();

        CatgaResult<Guid> id = await jobs.SendAtAsync(new Remind("Ada"), now + delay, cancellationToken: TestToken);

        Assert.Null(id.Error);
        await Poll.UntilAsync("the command runs", () => host.Services.GetRequiredService<HandlerCallRecorder>().Count("remind Ada") > 0);
        Assert.Equal(id.Value, Assert.Single((await jobs.FindRunsAsync(new(), TestToken)).Value).Id);
        await host.StopAsync(TestToken);
    }

    private sealed class OvertakingClock : TimeProvider
    {
        private readonly FakeTimeProvider _clock = new();

        public override DateTimeOffset GetUtcNow() => _clock.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime == Soon)
                _clock.Advance(Soon);

            return _clock.CreateTimer(callback, state, dueTime, period);
        }
    }

    private sealed class LostResponse : IPipelineBehavior<EnqueueRun, Unit>
    {
        private int _requests;

        public async ValueTask<CatgaResult<Unit>> HandleAsync<TNext>(
            EnqueueRun request, TNext next, CancellationToken cancellationToken)
            where TNext : struct, INext<EnqueueRun, Unit>
        {
            CatgaResult<Unit> result = await next.InvokeAsync(request, cancellationToken);
            return Interlocked.Increment(ref _requests) == 1
                ? ClusterErrors.OutcomeUnknown(request.Run.Id, "The leader has ended.")
                : result;
        }
    }
}
