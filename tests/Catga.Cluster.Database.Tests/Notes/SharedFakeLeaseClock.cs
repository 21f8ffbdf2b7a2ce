using System.Collections.Concurrent;
using Catga.TestKit.Clocks;

namespace Catga.Cluster.Database.Tests.Notes;

/// <summary>
/// The lease clock of some replicas. It advances only while all of them wait for their next pass, so a statement takes
/// no virtual time, however busy the machine is.
/// </summary>
/// <param name="replicas">The number of replicas.</param>
internal sealed class SharedFakeLeaseClock(int replicas) : TimeProvider
{
    private readonly FakeTimeProvider _clock = new();
    private readonly ConcurrentQueue<Task> _pauses = [];

    public override long TimestampFrequency => _clock.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => _clock.GetUtcNow();

    public override long GetTimestamp() => _clock.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ITimer timer = _clock.CreateTimer(callback, state, dueTime, period);

        // The timer of a delay between passes belongs to a task. The other timers are statement timeouts.
        if (state is Task pause)
            _pauses.Enqueue(pause);
        return timer;
    }

    /// <summary>Advances the clock, unless a replica is in the middle of a pass.</summary>
    /// <returns>Whether the clock has advanced.</returns>
    public bool TryAdvance(TimeSpan time)
    {
        // A delay can also end before its timer fires, because the replica is woken.
        bool areAllWaiting = _pauses.Count(pause => !pause.IsCompleted) == replicas;
        if (areAllWaiting)
            _clock.Advance(time);
        return areAllWaiting;
    }
}
