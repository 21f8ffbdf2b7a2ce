using System.Collections.Concurrent;
using Catga.TestKit.Clocks;

namespace Catga.Cluster.Database.Tests.Notes;

/// <summary>
/// The clock of the leases of some replicas. It moves only while all of them wait for their next turn. So a statement
/// takes no time for them, however busy the machine is.
/// </summary>
/// <param name="replicas">The number of replicas.</param>
internal sealed class TurnClock(int replicas) : TimeProvider
{
    private readonly FakeTimeProvider _clock = new();
    private readonly ConcurrentQueue<Task> _pauses = [];

    public override long TimestampFrequency => _clock.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => _clock.GetUtcNow();

    public override long GetTimestamp() => _clock.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        ITimer timer = _clock.CreateTimer(callback, state, dueTime, period);

        // The timer of a pause belongs to a task. The others limit the time of a statement.
        if (state is Task pause)
            _pauses.Enqueue(pause);
        return timer;
    }

    /// <summary>Lets time pass, unless a replica is in the middle of its turn.</summary>
    /// <returns>Whether the time has passed.</returns>
    public bool TryAdvance(TimeSpan time)
    {
        // A pause can also end before its timer, because the replica is woken.
        bool areAllWaiting = _pauses.Count(pause => !pause.IsCompleted) == replicas;
        if (areAllWaiting)
            _clock.Advance(time);
        return areAllWaiting;
    }
}
