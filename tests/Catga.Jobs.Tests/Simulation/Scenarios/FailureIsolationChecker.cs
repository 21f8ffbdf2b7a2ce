using Catga.Jobs.Tests.Simulation.Applications;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Scenarios;

/// <summary>Gives some work a persistent problem, and checks that healthy work still finishes within a time limit.</summary>
internal sealed class FailureIsolationChecker(SimulationContext world, ProcessFaultInjector fleet)
{
    // More messages than the relay loads at once.
    private const int Many = 1_500;
    private const int FirstSound = 1_000_000;
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(5);

    private IServiceProvider Services => world.Choose(fleet.Serving).Services;

    internal async Task CheckAsync()
    {
        (string trouble, string? named) = await BeginAsync(world.Seed / 20 % 4);
        world.Note($"The trouble begins: {trouble}");
        for (int number = FirstSound; number < FirstSound + 6; number += 2)
        {
            await world.PassAsync(world.UpTo(3));
            await AnnounceAsync([(new Parcel(number), "sound")]);
            await EnqueueAsync(new Errand(number + 1));
            for (TimeSpan end = world.Time.Now + Bound; world.Time.Now < end && !(IsDone(number) && IsDone(number + 1));)
                await world.PassAsync(TimeSpan.FromMilliseconds(250));
            world.Require(IsDone(number), $"A sound event has waited for {Bound.TotalSeconds} s beside {trouble}.");
            world.Require(IsDone(number + 1), $"A sound command has waited for {Bound.TotalSeconds} s beside {trouble}.");
        }

        int[] flood = [.. world.Done.Where(number => number < FirstSound)];
        world.Require(flood.SequenceEqual(Enumerable.Range(0, flood.Length)), "The flood has lost its order.");

        // Only some seeds wait for the health check, because its one-minute threshold is longer than the rest of a history.
        if (named is null || world.Seed / 80 % 5 != 0)
            return;
        await world.PassAsync(TimeSpan.FromSeconds(70));
        string[] health = await Task.WhenAll(fleet.Serving.Select(JobInvariantChecker.ReadHealthAsync));
        world.Require(health.Any(text => text.Contains(named, StringComparison.Ordinal)), $"No health check names {trouble}.");
    }

    private bool IsDone(int number) => world.Done.Contains(number);

    /// <summary>Starts one kind of problem.</summary>
    /// <returns>A description of the problem, and the name that the health check must report (null if nothing is wrong).</returns>
    private async Task<(string Trouble, string? Named)> BeginAsync(int kind)
    {
        IEnumerable<int> many = Enumerable.Range(0, Many);
        switch (kind)
        {
            case 0:
                await AnnounceAsync([.. many.Select(_ => ((INotification)new Hopeless(), (string?)null))]);
                return ("a handler that always fails", "hopeless");
            case 1:
                // Each failing event is followed by a healthy event with the same key, which must not overtake it.
                await AnnounceAsync([.. many.SelectMany(number => ((INotification, string?)[])
                    [(new Hopeless(), $"order {number}"), (new Parcel(-1), $"order {number}")])]);
                return ("a handler that fails for many keys", "hopeless");
            case 2:
                await AnnounceAsync([.. many.Select(number => ((INotification)new Parcel(number), (string?)"tenant"))]);
                return ("a key that floods", null);
            default:
                // More commands than all replicas together can run at once.
                for (int count = 0; count < 40; count++)
                    await EnqueueAsync(new Unstorable());
                return ("ends that cannot be stored", nameof(Unstorable));
        }
    }

    private async Task AnnounceAsync((INotification, string?)[] events)
    {
        foreach ((INotification, string?)[] some in events.Chunk(500))
            _ = (await Services.GetRequiredService<ISender>().SendAsync(new Announce(some))).GetValueOrThrow();
    }

    private async Task EnqueueAsync(ICommand command) =>
        _ = (await Services.GetRequiredService<IJobScheduler>().EnqueueAsync(command, world.NewId())).GetValueOrThrow();
}
