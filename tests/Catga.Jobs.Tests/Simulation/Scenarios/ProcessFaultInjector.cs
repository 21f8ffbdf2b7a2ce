using System.Collections.Concurrent;
using Catga.Jobs.Operating;
using Catga.Jobs.Tests.Simulation.Applications;
using Catga.Jobs.Tests.Simulation.Worlds;
using Microsoft.Extensions.Hosting;

namespace Catga.Jobs.Tests.Simulation.Scenarios;

/// <summary>Three processes that the simulation freezes, disconnects, stops, kills and redeploys.</summary>
internal sealed class ProcessFaultInjector
{
    private readonly SimulationContext _world;
    private readonly SimulationDeployment _deployment;
    private int _starts;

    internal ProcessFaultInjector(SimulationContext world, SimulationDeployment deployment)
    {
        (_world, _deployment) = (world, deployment);
        Replicas = [Create(0), Create(1), Create(2)];
    }

    internal SimulatedProcess[] Replicas { get; }

    internal SimulatedProcess[] Serving => Array.FindAll(Replicas, replica => replica.IsServing);

    /// <summary>The event handlers that any process has had at startup so far.</summary>
    internal ConcurrentDictionary<string, bool> StartedHandlers { get; } = new();

    internal Task StartAsync()
    {
        for (int slot = 0; slot < Replicas.Length; slot++)
            _ = SuperviseAsync(slot);
        return CalmAsync();
    }

    internal async Task CalmAsync()
    {
        while (Replicas.Any(each => (!each.IsServing || each.IsSilent) && (_deployment.CanRestart || !each.Ended.IsCompleted)))
            await _world.PassAsync(TimeSpan.FromMilliseconds(250));
    }

    internal void Disturb()
    {
        if (_world.Choose(Replicas) is not { IsServing: true, IsSilent: false } replica)
            return;

        (replica.SilentSince, TimeSpan time) = (_world.Time.Now, _world.UpTo(20));
        switch (_deployment.CanRestart ? _world.Next(6) : _world.Choose(0, 5, 5, Serving.Length == 3 ? 2 : 5))
        {
            case 0:
                _world.Note($"{replica} freezes for {time.TotalSeconds} s");
                replica.Clock.FrozenUntil = _world.Time.Now + time;
                break;
            case 1:
                _world.Note($"{replica} loses the store for {time.TotalSeconds} s");
                replica.CutOffUntil = _world.Time.Now + time;
                break;
            case 2:
                replica.End("is killed");
                break;
            case 3 or 4:
                _ = StopAsync(replica);
                break;
            default:
                _deployment.FailOver();
                break;
        }
    }

    private SimulatedProcess Create(int slot) => new(
        _world,
        $"{(char)('A' + slot)}{Interlocked.Increment(ref _starts)}",
        new(
            IsMarked: _world.Chance(0.3),
            IsWorker: slot == 2 || !_deployment.CanRestart,
            IsUpdated: _deployment.CanRestart && _world.Chance(0.4)));

    private async Task SuperviseAsync(int slot)
    {
        for (SimulatedProcess replica = Replicas[slot]; ; replica = Replicas[slot] = Create(slot))
        {
            _ = StartAsync(replica);
            await replica.Ended;
            if (!_deployment.CanRestart)
                return;

            await _world.PassAsync(_world.UpTo(5));
        }
    }

    private async Task StartAsync(SimulatedProcess replica)
    {
        try
        {
            await _deployment.StartAsync(replica);

            // A process that cannot record its handlers logs a warning, and tries again.
            HandlerRegistrationService handlers = replica.Services.GetServices<IHostedService>().OfType<HandlerRegistrationService>().Single();
            while (handlers is { IsComplete: false, ExecuteTask: not null })
                await replica.WaitAsync(TimeSpan.FromMilliseconds(100), CancellationToken.None);
            _world.Note($"{replica} has started with {replica.Release}");
            foreach (string handler in VersionedEventHandlers.Of(replica.Release))
                StartedHandlers[handler] = true;
            replica.IsServing = !replica.Ended.IsCompleted;
        }
        catch (Exception failure)
        {
            replica.End($"cannot start: {failure.Message}");
        }
    }

    private async Task StopAsync(SimulatedProcess replica)
    {
        _world.Note($"{replica} stops");
        replica.IsServing = false;
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30), _world.Clock);
        await _deployment.StopAsync(replica, limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        replica.End("has stopped");
    }
}
