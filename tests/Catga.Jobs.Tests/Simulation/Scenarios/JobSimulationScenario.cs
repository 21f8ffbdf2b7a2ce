using Catga.Jobs.Tests.Simulation.Applications;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Scenarios;

/// <summary>One history: 30 seconds of calls and faults, no faults until all work has ended, and then one persistent problem.</summary>
internal sealed class JobSimulationScenario(SimulationContext world, SimulationDeployment deployment, SimulationCoverageStatistics<JobSimulationCoverageCounter> tally)
{
    private static readonly TimeSpan Storm = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LongestCalm = TimeSpan.FromMinutes(30);

    private readonly ProcessFaultInjector _fleet = new(world, deployment);
    private string _awaited = "the start";

    /// <summary>Whether the only fault is a command that kills its process.</summary>
    private bool HasPoison => world.Seed % 20 == 0;

    internal async Task RunAsync()
    {
        await deployment.PrepareAsync(_fleet.Replicas);
        Task story = TellAsync();
        while (!story.IsCompleted && world.Violation is null && world.Time.Now < LongestCalm)
            await deployment.AdvanceAsync();
        world.Require(story.IsCompleted, $"Work stands still. The simulation waits for {_awaited}.");
        if (story.IsCompleted)
            await story;
    }

    private async Task TellAsync()
    {
        await _fleet.StartAsync();
        TimeSpan end = world.Time.Now + Storm;
        (world.Slowness, world.Failures) = HasPoison ? (0, 0) : (world.Choose(0, 0.1, 0.4), world.Choose(0, 0.005, 0.02));
        JobWorkloadGenerator callers = new(world, _fleet) { HasPoison = HasPoison };
        TimerChainWorkloadGenerator chains = new(world, callers);
        FailureEventWorkloadGenerator payments = new(world, callers) { HasPoison = deployment.CanRestart && world.Seed % 20 == 10 };
        await Task.WhenAll(
            RepeatAsync(callers.Act, seconds: 2),
            RepeatAsync(chains.Act, seconds: 9),
            RepeatAsync(payments.Act, seconds: 6),
            RepeatAsync(new BatchWorkloadGenerator(world, callers).Act, seconds: 12),
            HasPoison ? Task.CompletedTask : RepeatAsync(_fleet.Disturb, seconds: 10));

        world.Note("The faults end");
        (world.Slowness, world.Failures, _awaited) = (0, 0, "the processes and the callers");
        await _fleet.CalmAsync();
        await callers.EndAsync();
        JobInvariantChecker model = new(world, _fleet, tally) { HasOnlyPoison = HasPoison };

        // Work moves from the outbox to the queues, and a request to the store can still be in flight.
        for (int quiet = 0; quiet < 2;)
        {
            await world.PassAsync(TimeSpan.FromSeconds(2));
            string? open = await model.FindOpenWorkAsync();
            (quiet, _awaited) = (open is null ? quiet + 1 : 0, open ?? "a second look");
        }

        await model.CheckAsync(await deployment.ReadEffectsAsync(), chains.Timers);
        _awaited = "the job to run again";
        SimulatedProcess last = _fleet.Serving[0];
        _ = (await last.Services.GetRequiredService<IJobScheduler>().ResumeAsync(SimulatedApplication.Job)).GetValueOrThrow();
        while (!_fleet.Serving.Any(replica => replica.Handlers.Values.Contains(nameof(Tick))))
            await world.PassAsync(TimeSpan.FromMilliseconds(500));

        _awaited = "the sound work beside some trouble";
        if (deployment.HasExactTime && world.Seed % 20 == 2)
            await new FailureIsolationChecker(world, _fleet).CheckAsync();

        async Task RepeatAsync(Action act, double seconds)
        {
            await world.PassAsync(world.UpTo(seconds));
            for (; world.Time.Now < end; await world.PassAsync(world.UpTo(seconds)))
                act();
        }
    }
}
