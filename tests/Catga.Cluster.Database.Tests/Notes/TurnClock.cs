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
    private int _waiting;

    public override long TimestampFrequency => _clock.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => _clock.GetUtcNow();

    public override long GetTimestamp() => _clock.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        // The timer of a pause belongs to a task. The others limit the time of a statement.
        if (state is not Task)
            return _clock.CreateTimer(callback, state, dueTime, period);

        ITimer pause = _clock.CreateTimer(EndPause, state, dueTime, period);
        Interlocked.Increment(ref _waiting);
        return pause;

        void EndPause(object? task)
        {
            Interlocked.Decrement(ref _waiting);
            callback(task);
        }
    }

    /// <summary>Lets time pass, unless a replica is in the middle of its turn.</summary>
    /// <returns>Whether the time has passed.</returns>
    public bool TryAdvance(TimeSpan time)
    {
        bool areAllWaiting = Volatile.Read(ref _waiting) == replicas;
        if (areAllWaiting)
            _clock.Advance(time);
        return areAllWaiting;
    }
}
