using Catga.Jobs.Tests.Simulation.Applications;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Scenarios;

/// <summary>Starts batches, starts them again, stops them, and discards their failed items.</summary>
internal sealed class BatchWorkloadGenerator(SimulationContext world, JobWorkloadGenerator callers)
{
    private TrackedBatch? _last;

    internal void Act()
    {
        if (_last is null || world.Chance(0.2))
        {
            _last = new(world.NewId(), world.NextNumber(), [.. Enumerable.Range(0, world.Next(5)).Select(_ => world.NextNumber())]);
            world.Batches[_last.Number] = _last;
            Start(_last);
            if (world.Chance(0.3))
                Start(_last);
            return;
        }

        TrackedBatch batch = _last;
        switch (world.Next(3))
        {
            case 0:
                Start(batch);
                break;
            case 1:
                Ask(batch, Verb.Stop, "stop", async (_, jobs) => (await jobs.StopBatchAsync(batch.Id)).Error);
                break;
            default:
                Ask(batch, Verb.Discard, "discard the failed items of", async (_, jobs) =>
                    (await jobs.DiscardRunsAsync(new() { Name = typeof(BatchItem).FullName })).Error);
                break;
        }
    }

    private void Start(TrackedBatch batch)
    {
        bool rollsBack = world.Chance(0.1);
        bool inHandler = rollsBack || world.Chance(0.3);
        Ask(batch, rollsBack ? Verb.AddAndRollBack : Verb.Add, inHandler ? "start in a handler" : "start", async (scope, jobs) => inHandler
            ? (await scope.GetRequiredService<ISender>().SendAsync(new StartBatch(batch.Number, rollsBack))).Error
            : await jobs.StartAsync(batch));
    }

    private void Ask(TrackedBatch batch, Verb verb, string what, Func<IServiceProvider, IJobScheduler, Task<CatgaError?>> ask)
    {
        if (callers.Ask(verb, $"{what} {batch}", ask) is { } call)
            batch.Calls.Enqueue(call);
    }
}
