using Catga.Jobs.Tests.Simulation.Applications;
using Catga.Jobs.Tests.Simulation.Worlds;

namespace Catga.Jobs.Tests.Simulation.Scenarios;

/// <summary>Starts self-renewing timers, and reschedules or cancels the newest one.</summary>
internal sealed class TimerChainWorkloadGenerator(SimulationContext world, JobWorkloadGenerator callers)
{
    private readonly List<ChainedTimer> _timers = [];

    internal IReadOnlyList<ChainedTimer> Timers => _timers;

    internal void Act()
    {
        switch (_timers.Count == 0 ? 0 : world.Next(4))
        {
            case 0 or 1:
                _timers.Add(new($"{_timers.Count + 1}", isTransactional: world.Chance(0.5))
                {
                    Period = world.UpTo(2),
                    SetsFirst = world.Chance(0.7),
                });
                Set(_timers[^1], "start");
                break;
            case 2:
                for (int count = world.Choose(1, 1, 2); count > 0; count--)
                    Set(_timers[^1], "move");
                break;
            default:
                ChainedTimer timer = _timers[^1];
                callers.Ask(Verb.CancelTimer, $"cancel the {timer}", (scope, _) => scope.GetRequiredService<SelfRenewingTimers>().CancelAsync(timer));
                break;
        }
    }

    private void Set(ChainedTimer timer, string what) =>
        callers.Ask(Verb.Add, $"{what} the {timer}", (scope, _) => scope.GetRequiredService<SelfRenewingTimers>().SetAsync(timer, setter: null));
}
