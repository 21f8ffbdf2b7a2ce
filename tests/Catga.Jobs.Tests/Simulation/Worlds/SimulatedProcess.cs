using System.Collections.Concurrent;

namespace Catga.Jobs.Tests.Simulation.Worlds;

/// <summary>One lifetime of a simulated process, with the faults that can affect it.</summary>
internal sealed class SimulatedProcess(SimulationContext world, string name, Release release)
{
    private const int MostCallsAtOnce = 5_000;

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private (TimeSpan Time, int Count) _calls;

    internal SimulationContext World => world;

    internal Release Release => release;

    internal VirtualClock Clock { get; } = new(world.Time);

    internal IServiceProvider Services { get; set; } = null!;

    /// <summary>Whether the process has started and is not stopping.</summary>
    internal bool IsServing { get; set; }

    internal Task Ended => _ended.Task;

    /// <summary>Whether its calls throw after the process has ended, which releases their resources. Otherwise, they never return.</summary>
    internal bool Unwinds { get; set; }

    internal TimeSpan CutOffUntil { get; set; }

    /// <summary>The time at which the process was frozen, disconnected or killed, if it was.</summary>
    internal TimeSpan SilentSince { get; set; }

    internal bool IsSilent => Clock.IsFrozen || CutOffUntil > world.Time.Now;

    /// <summary>The names of its running handlers, keyed by their logical start times.</summary>
    internal ConcurrentDictionary<long, string> Handlers { get; } = new();

    public override string ToString() => name;

    internal void End(string how)
    {
        (IsServing, SilentSince, Clock.FrozenUntil) = (false, world.Time.Now, TimeSpan.MaxValue);
        if (_ended.TrySetResult())
            world.Note($"{name} {how}");
    }

    internal async Task WaitAsync(TimeSpan time, CancellationToken cancellationToken)
    {
        Task delay = Clock.PassAsync(time, cancellationToken);
        if (Unwinds && await Task.WhenAny(Ended, delay) == Ended)
            throw new IOException("The process has ended.");

        await delay;
    }

    /// <summary>Simulates one network trip to or from the store.</summary>
    internal async ValueTask TravelAsync(CancellationToken cancellationToken)
    {
        _calls = (world.Time.Now, _calls.Time == world.Time.Now ? _calls.Count + 1 : 0);
        world.Require(_calls.Count < MostCallsAtOnce, "A process calls its store in a loop without a pause.");
        if (Clock.IsFrozen || _calls.Count >= MostCallsAtOnce || world.Chance(world.Slowness))
            await WaitAsync(world.UpTo(world.Chance(0.05) ? 2 : 0.05), cancellationToken);
        if (CutOffUntil > world.Time.Now || world.Chance(world.Failures))
            throw new IOException("The store does not answer.");
    }

    internal async ValueTask<T> CallAsync<T>(Func<ValueTask<T>> effect, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        await TravelAsync(cancellationToken);
        T result = await effect();
        await TravelAsync(cancellationToken);
        return result;
    }
}

/// <summary>What a process is deployed with.</summary>
/// <param name="IsMarked">Whether the handlers of the job and of plain commands have <c>[Background]</c>.</param>
/// <param name="IsWorker">Whether it is the worker, which has handlers of events that the web process lacks.</param>
/// <param name="IsUpdated">Whether it has the update that adds, renames and removes a handler of an event.</param>
internal sealed record Release(bool IsMarked, bool IsWorker, bool IsUpdated);
